//! Reads links and domains as a browser does.

use super::fold::is_invisible;
use url::Url;

/// The media types that are allowed in a `data:` link. SVG is absent because it can contain
/// scripts.
const PICTURES: [&str; 6] = [
    "image/png",
    "image/jpeg",
    "image/jpg",
    "image/gif",
    "image/webp",
    "image/avif",
];

/// Returns true for a script link, such as `javascript:…`, and for a `data:` link whose media type
/// is not in [`PICTURES`]. Relative links and other schemes, such as `slack:`, give false.
pub fn runs_code(link: &str) -> bool {
    let Some((scheme, rest)) = link
        .split_once(':')
        .filter(|(scheme, _)| *scheme != "https")
    else {
        return false;
    };

    // Parse only the scheme. A link such as `javascript://[` is not a valid URL as a whole, and
    // would otherwise pass as harmless.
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

/// Normalizes a domain for comparison: `xn--bcher-kva.example` gives `bücher.example`.
pub fn domain(name: &str) -> String {
    // Ignore errors. If one dot-separated label is invalid, the others are still converted.
    idna::domain_to_unicode(name).0
}
