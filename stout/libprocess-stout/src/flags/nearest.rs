//! Suggestions for misspelled names.

/// Returns the `known` name that is closest to `name`, if it is similar enough to be a likely typo.
///
/// ```
/// use libprocess_stout::flags::nearest;
///
/// assert_eq!(nearest("portt", ["ip", "port"]), Some("port"));
/// assert_eq!(nearest("colour", ["ip", "port"]), None);
/// ```
pub fn nearest<'a>(name: &str, known: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    // The cost of a comparison grows with the length of the input.
    let compared: String = name.chars().take(64).collect();
    let nearest = known.into_iter().map(|known| (strsim::levenshtein(&compared, known), known)).min()?;
    (nearest.0 <= 1 + compared.len() / 4).then_some(nearest.1)
}
