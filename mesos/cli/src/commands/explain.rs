//! `mesos explain role`.

use std::time::Duration;

use mesos_api::ContentType;
use mesos_api::ext::v1::call::ExplainRole;
use mesos_api::ext::v1::role_explanation::framework::State;
use mesos_api::ext::v1::role_explanation::{Framework, TreeShare};
use mesos_api::ext::v1::{Call, RoleExplanation};
use stout::duration::format_approximate;

use crate::api::Api;
use crate::args::ExplainArgs;
use crate::output::{self, NONE, Style, plain, table};

pub(super) async fn role(args: ExplainArgs) -> anyhow::Result<()> {
    let explain_role = ExplainRole { role: args.name };
    let call = Call::explain_role(explain_role);
    let api = Api::master(&args.master).await?;
    if args.json {
        return output::line(&api.raw_extension(&call, ContentType::Json).await?);
    }
    let response = api.call_extension(&call).await?;
    output::print(text(&response.explain_role.unwrap_or_default(), Style::of_stdout()).as_bytes())
}

fn text(role: &RoleExplanation, style: Style) -> String {
    let mut text = numbers(role, style);
    if !role.frameworks.is_empty() {
        let rows: Vec<_> = role.frameworks.iter().map(|framework| row(framework, style)).collect();
        let header = ["FRAMEWORK", "NAME", "STATE", "ALLOCATED", "SHARE", "FILTERS", "LAST OFFER", "AGENTS"];
        text.push('\n');
        text.push_str(&table(header, &rows));
    }
    let of_frameworks = role.frameworks.iter().flat_map(|framework| {
        framework.reasons.iter().map(|reason| format!("{}: {reason}", framework.id.value))
    });
    let reasons: Vec<String> =
        role.reasons.iter().cloned().chain(of_frameworks).chain(omissions(role)).collect();
    if !reasons.is_empty() {
        text.push('\n');
    }
    for reason in reasons {
        text.push_str(&format!("- {}\n", plain(&reason)));
    }
    text
}

/// Formats the role's figures, one per line, omitting the optional ones that are empty.
fn numbers(role: &RoleExplanation, style: Style) -> String {
    let quota = role.quota.clone().unwrap_or_default();
    let mut lines = vec![
        ("role", plain(&role.role)),
        ("quota", style.amounts(&quota.guarantee)),
        ("limits", style.amounts(&quota.limits)),
        ("weight", role.weight().to_string()),
        ("share", percent(role.dominant_share())),
        ("including subroles", shares(role.above.last())),
        ("ancestor roles", shares(role.above.iter().rev().skip(1).rev())),
        ("subroles", shares(&role.below)),
        ("allocated", style.amounts(&role.allocated)),
        ("reserved", style.amounts(&role.reserved)),
        ("charged to quota", style.amounts(&role.charged)),
        ("remaining under limits", style.amounts(&role.room)),
        ("available headroom", style.amounts(&role.headroom_available)),
        ("required headroom", style.amounts(&role.headroom_required)),
        ("required for this role", style.amounts(&role.headroom_required_for_role)),
    ];
    if role.below.is_empty() {
        lines.retain(|(name, _)| *name != "including subroles");
    }
    let only_if_any = ["limits", "ancestor roles", "subroles", "remaining under limits"];
    lines.retain(|(name, value)| !only_if_any.contains(name) || value != NONE);
    let width = lines.iter().map(|(name, _)| name.len()).max().unwrap_or_default();
    lines.into_iter().map(|(name, value)| format!("{name:width$}  {value}\n")).collect()
}

/// Returns notes on the details that the master omitted.
fn omissions(role: &RoleExplanation) -> Vec<String> {
    let mut notes = Vec::new();
    let more = |count: u64, shown: usize| count.saturating_sub(shown as u64);
    let frameworks = more(role.framework_count(), role.frameworks.len());
    if frameworks > 0 {
        notes.push(format!("{frameworks} more frameworks with shorter wait times are not shown"));
    }
    if role.frameworks.iter().any(is_unchecked) {
        notes.push("agents were checked only for the frameworks that have waited longest".to_owned());
    }
    let below = more(role.below_count(), role.below.len());
    if below > 0 {
        notes.push(format!("{below} more subroles are not shown"));
    }
    notes
}

fn is_unchecked(framework: &Framework) -> bool {
    framework.state() == State::Active && framework.offerable_agents.is_none()
}

fn shares<'a>(all: impl IntoIterator<Item = &'a TreeShare>) -> String {
    let one = |share: &TreeShare| {
        let weight =
            if share.weight() == 1.0 { String::new() } else { format!(" (weight {})", share.weight()) };
        format!("{} {}{weight}", plain(&share.role), percent(share.dominant_share()))
    };
    let all: Vec<_> = all.into_iter().map(one).collect();
    if all.is_empty() { NONE.to_owned() } else { all.join(", ") }
}

fn percent(share: f64) -> String {
    format!("{:.1}%", share * 100.0)
}

fn row(framework: &Framework, style: Style) -> [String; 8] {
    let filters = match (framework.filters(), framework.next_filter_ends_secs) {
        (0, _) => NONE.to_owned(),
        (count, None) => count.to_string(),
        (count, Some(secs)) => format!("{count}, next expires in {}", duration(secs)),
    };
    let state = match framework.state() {
        State::Unknown => "?",
        State::Active => "active",
        State::Suppressed => "suppressed",
        State::Inactive => "inactive",
        State::Left => "left",
    };
    let waiting = duration(framework.since_last_offer_secs());
    [
        plain(&framework.id.value),
        plain(framework.name()),
        state.to_owned(),
        style.amounts(&framework.allocated),
        percent(framework.dominant_share()),
        filters,
        if framework.never_offered() {
            format!("never (waiting {waiting})")
        } else {
            format!("{waiting} ago")
        },
        framework.offerable_agents.map_or_else(|| "-".to_owned(), |count| count.to_string()),
    ]
}

fn duration(secs: f64) -> String {
    format_approximate(Duration::try_from_secs_f64(secs.max(0.0)).unwrap_or_default())
}

#[cfg(test)]
mod tests {
    use super::*;
    use mesos_api::ext::v1::Amount;

    #[test]
    fn explanation_shows_figures_and_reasons() {
        let amount = |value| vec![Amount { name: "cpus".to_owned(), value }];
        let framework = Framework {
            id: "f".into(),
            name: Some("spark\u{202e}".to_owned()),
            state: Some(State::Suppressed as i32),
            filters: Some(2),
            next_filter_ends_secs: Some(4.25),
            since_last_offer_secs: Some(7_200.123_456),
            reasons: vec!["it is suppressed".to_owned()],
            ..Framework::default()
        };
        let role = RoleExplanation {
            role: "q".to_owned(),
            weight: Some(2.0),
            dominant_share: Some(0.25),
            charged: amount(1.5),
            frameworks: vec![framework],
            reasons: vec!["nobody\nwants it".to_owned()],
            ..RoleExplanation::default()
        };
        let text = text(&role, Style::Piped);
        let parts =
            ["25.0%", "cpus:1.5", "suppressed", "2, next expires in 4.2secs", "- f: it is suppressed"];
        for part in parts.into_iter().chain(["spark\u{fffd} ", " 2hrs ago "]) {
            assert!(text.contains(part), "{part}: {text}");
        }
        assert!(!text.contains("limits"), "{text}");
        assert!(!text.contains("nobody\nwants"), "untrusted text must stay on one line: {text}");
    }

    #[test]
    fn omitted_details_are_noted() {
        let framework = |id: &str| Framework {
            id: id.into(),
            state: Some(State::Active as i32),
            never_offered: Some(true),
            since_last_offer_secs: Some(60.0),
            ..Framework::default()
        };
        let share = |role: &str| TreeShare {
            role: role.to_owned(),
            dominant_share: Some(0.5),
            weight: Some(2.0),
            ..TreeShare::default()
        };
        let role = RoleExplanation {
            role: "a/b".to_owned(),
            frameworks: vec![framework("f")],
            framework_count: Some(4),
            above: vec![share("a"), share("a/b")],
            below: vec![share("a/b/c")],
            below_count: Some(3),
            ..RoleExplanation::default()
        };
        let text = text(&role, Style::Piped);
        for part in [
            "never (waiting 1mins)",
            "3 more frameworks",
            "only for the frameworks that have waited longest",
            "2 more subroles",
            "ancestor roles          a 50.0% (weight 2)\n",
            "including subroles      a/b 50.0% (weight 2)\n",
        ] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}
