//! Arguments of `mesos weights`.

use clap::{Args, Subcommand};

use super::{List, Watched, examples};

/// Subcommands of `mesos weights`.
#[derive(Debug, Subcommand)]
pub(crate) enum Weights {
    /// List the roles that have an explicit weight
    #[command(after_help = examples::WEIGHTS_LIST)]
    List(Watched<List>),
    /// Set the weights of roles
    #[command(after_help = examples::WEIGHTS_SET)]
    Set(SetWeights),
}

#[derive(Debug, Args)]
pub(crate) struct SetWeights {
    /// Weights to set; each must be greater than 0
    #[arg(value_name = "ROLE=WEIGHT", required = true, value_parser = weight)]
    pub(crate) weights: Vec<(String, f64)>,
    #[command(flatten)]
    pub(crate) list: List,
}

fn weight(text: &str) -> Result<(String, f64), &'static str> {
    let (role, weight) = text.split_once('=').unwrap_or_default();
    match weight.trim().parse::<f64>() {
        Ok(weight) if !role.is_empty() && weight.is_finite() && weight > 0.0 => Ok((role.to_owned(), weight)),
        _ => Err("expected ROLE=WEIGHT with a weight greater than 0, such as web=2"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn weight_must_be_positive_and_finite() {
        assert_eq!(weight("a/b=2.5"), Ok(("a/b".to_owned(), 2.5)));
        for wrong in ["", "a", "a=", "=1", "a=0", "a=-1", "a=NaN", "a=inf"] {
            assert!(weight(wrong).is_err(), "{wrong}");
        }
    }
}
