//! Reads links and domains as a browser does.

use super::fold::is_invisible;
use url::Url;

/// Pictures that cannot contain a script, unlike SVG.
const PICTURES: [&str; 6] = [
    "image/png",
    "image/jpeg",
    "image/jpg",
    "image/gif",
    "image/webp",
    "image/avif",
];

/// Checks whether opening a link runs code that the link contains. Relative links and the schemes of apps do not.
pub fn runs_code(link: &str) -> bool {
    let Some((scheme, rest)) = link
        .split_once(':')
        .filter(|(scheme, _)| *scheme != "https")
    else {
        return false;
    };
    // Only the scheme is parsed, so that a malformed remainder cannot hide it.
    let scheme = scheme.replace(|c: char| is_invisible(c) || c.is_whitespace(), "");
    Url::parse(&format!("{scheme}:x")).is_ok_and(|url| match url.scheme() {
        "javascript" | "vbscript" | "livescript" => true,
        "data" => {
            let media_type = rest.split([';', ',']).next().unwrap_or_default();
            !PICTURES
                .iter()
                .any(|picture| picture.eq_ignore_ascii_case(media_type))
        }
        _ => false,
    })
}

/// Returns the form in which spellings of a domain are equal: `xn--bcher-kva.example` gives `bücher.example`.
pub fn domain(name: &str) -> String {
    // A label with an error does not keep the others from being converted.
    idna::domain_to_unicode(name).0
}
