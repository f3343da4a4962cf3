//! Reports each row's best results as a table, and its ratios as `bar` lines.

use bars::{Limit, median};

use crate::measure::Sample;

/// Unless a row has a lower limit, libprocess must be as fast as every crate; within 10% counts as a tie.
pub(crate) const CRATE_RATIO_MAX: f64 = 1.1;
/// The limit for asks from tokio tasks, against a bare channel.
const TOKIO_RATIO_MAX: f64 = 1.5;
/// The limit against another release.
const BASELINE_RATIO_MAX: f64 = 1.1;

/// The name of libprocess in tables and in the arguments of a child process.
pub(crate) const OURS: &str = "libprocess";
/// The name of another release in tables.
pub(crate) const BASELINE: &str = "baseline";

/// Returns the `bar` line for a row's cost as a multiple of its cost in another release.
pub(crate) fn baseline_bar(row: &str, ratio: f64) -> String {
    Limit::AtMost(BASELINE_RATIO_MAX).bar(&format!("actors/{row}/baseline"), ratio)
}

/// A competitor's role in the comparison.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Role {
    /// Shown for reference only.
    Floor,
    /// Bare tokio. The ratio to it has a limit only in some rows.
    Tokio,
    /// libprocess.
    Ours,
    /// Another release of libprocess.
    Baseline,
    /// A third-party crate that libprocess must match or beat.
    Crate,
}

/// The metric that a row reports.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(crate) enum Figure {
    Wall,
    Cpu,
    /// The 99th percentile latency. The table shows the median before it.
    P99,
}

impl Figure {
    fn of(self, sample: Sample) -> f64 {
        match self {
            Self::Wall => sample.wall,
            Self::Cpu => sample.cpu,
            Self::P99 => sample.p99,
        }
    }
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct Row {
    pub(crate) name: &'static str,
    figure: Figure,
    crate_ratio_max: f64,
    limited_by_tokio: bool,
}

impl Row {
    pub(crate) const fn new(name: &'static str, figure: Figure) -> Self {
        Self { name, figure, crate_ratio_max: CRATE_RATIO_MAX, limited_by_tokio: false }
    }

    pub(crate) const fn limited_by_tokio(self) -> Self {
        Self { limited_by_tokio: true, ..self }
    }

    /// Sets the limit against the fastest crate.
    pub(crate) const fn at_most(self, crate_ratio_max: f64) -> Self {
        Self { crate_ratio_max, ..self }
    }
}

/// The samples of all rounds, for each row and each competitor.
pub(crate) struct Results {
    competitors: Vec<(&'static str, Role)>,
    rows: Vec<(Row, Vec<Vec<Sample>>)>,
}

impl Results {
    pub(crate) fn new(competitors: &[(&'static str, Role)], rows: impl Iterator<Item = Row>) -> Self {
        let empty = vec![Vec::new(); competitors.len()];
        Self { competitors: competitors.to_vec(), rows: rows.map(|row| (row, empty.clone())).collect() }
    }

    pub(crate) fn add(&mut self, row: usize, competitor: usize, sample: Sample) {
        self.rows[row].1[competitor].push(sample);
    }

    /// Returns the index of the third-party crate with the best sample so far in `row`.
    pub(crate) fn fastest_crate(&self, row: usize) -> Option<usize> {
        let (row, samples) = &self.rows[row];
        let best =
            |at: &usize| samples[*at].iter().map(|sample| row.figure.of(*sample)).fold(f64::MAX, f64::min);
        let crates = (0..samples.len()).filter(|at| self.competitors[*at].1 == Role::Crate);
        crates.min_by(|one, other| best(one).total_cmp(&best(other)))
    }

    /// Prints the table and returns the `bar` lines.
    pub(crate) fn print(&self) -> Vec<String> {
        self.print_rows("", |row| row.figure != Figure::P99, |sample| (sample.wall, sample.cpu));
        self.print_rows("p50/p99", |row| row.figure == Figure::P99, |sample| (sample.p50, sample.p99));
        self.rows.iter().flat_map(|(row, samples)| self.bars(row, samples)).collect()
    }

    fn print_rows(&self, title: &str, wanted: impl Fn(&Row) -> bool, pair: impl Fn(&Sample) -> (f64, f64)) {
        let mut rows = self.rows.iter().filter(|(row, _)| wanted(row)).peekable();
        if rows.peek().is_none() {
            return;
        }
        print!("{title:14}");
        self.competitors.iter().for_each(|(name, _)| print!("{name:>16}"));
        println!();
        for (row, samples) in rows {
            print!("{:14}", row.name);
            for rounds in samples {
                let (first, second) = pair(&rounds.iter().copied().fold(Sample::default(), Sample::best));
                print!(" {:>15}", format!("{}/{}", number(first), number(second)));
            }
            println!();
        }
    }

    /// Returns a row's `bar` lines. The limit applies to the median of the per-round ratios, so libprocess is
    /// compared with samples taken at almost the same time. The worst ratio across the crates counts.
    fn bars(&self, row: &Row, samples: &[Vec<Sample>]) -> Vec<String> {
        let figures = |role: Role| {
            let of_role = self.competitors.iter().zip(samples).filter(move |((_, other), _)| *other == role);
            of_role.map(|(_, rounds)| rounds.iter().map(|sample| row.figure.of(*sample)).collect::<Vec<_>>())
        };
        let ours = figures(Role::Ours).next().unwrap_or_default();
        let ratio = |others: Vec<f64>| median(ours.iter().zip(others).map(|(ours, other)| ours / other));
        // `max` ignores NaN.
        let worst = |role: Role| figures(role).map(ratio).fold(f64::NAN, f64::max);
        println!("{:14} {:.2} times tokio", row.name, worst(Role::Tokio));
        let bar =
            |limit, name, role| Limit::AtMost(limit).bar(&format!("actors/{}/{name}", row.name), worst(role));
        let mut bars = vec![bar(row.crate_ratio_max, "ahead", Role::Crate)];
        bars.extend(row.limited_by_tokio.then(|| bar(TOKIO_RATIO_MAX, "tokio", Role::Tokio)));
        bars.extend(figures(Role::Baseline).map(|baseline| baseline_bar(row.name, ratio(baseline))));
        bars
    }
}

/// Formats a number without insignificant digits.
pub(crate) fn number(number: f64) -> String {
    match number {
        n if n.is_nan() => "-".into(),
        n if n < 9.95 => format!("{n:.1}"),
        n => format!("{n:.0}"),
    }
}
