//! Windows has no images.

use crate::commands::ImageSupport;

pub(crate) const ARE_POSSIBLE: bool = false;

pub(crate) fn prepare() -> anyhow::Result<ImageSupport> {
    Ok(ImageSupport::Unavailable("images need Linux: use --master with a Linux agent".to_owned()))
}

pub(crate) fn user_outside() -> Option<&'static str> {
    None
}
