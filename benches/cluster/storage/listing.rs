//! Time from provider startup until a framework is offered all the volumes that the plugin lists.

use std::time::{Duration, Instant};

use bars::{Limit, median};

use crate::plugin::volume_id;
use crate::testbed::Testbed;
use crate::{Result, counting_allocator, milliseconds_since, scaled};

const SIZES: [usize; 3] = [1_000, 3_000, 10_000];

/// Limit on the growth of the per-volume cost with ten times as many volumes. Quadratic behavior gives 10;
/// cache effects push it above 1.
const GROWTH_MAX: f64 = 3.0;

pub(crate) async fn measure() -> Result<Vec<String>> {
    counting_allocator::start();
    println!("Volumes listed and offered, medians. Memory covers all components after the last listing:");
    println!("  volumes   first ms   again ms   bytes each");
    let mut rows = Vec::new();
    for count in SIZES.map(scaled) {
        let mut samples = Vec::new();
        for _ in 0..scaled(3) {
            samples.push(sample(count).await?);
        }
        let [first, again, bytes] = [0, 1, 2].map(|at| median(samples.iter().map(|it| it[at])));
        println!("{count:>9} {first:>10.1} {again:>10.1} {:>12.0}", bytes / count as f64);
        rows.push([first, again, bytes].map(|figure| figure / count as f64));
    }
    let bar = |(at, name): (usize, &str)| {
        Limit::AtMost(GROWTH_MAX)
            .bar(&format!("storage/{name}/each_of_10000_to_each_of_1000"), rows[2][at] / rows[0][at])
    };
    Ok(["listed", "listed_again", "memory"].into_iter().enumerate().map(bar).collect())
}

/// Returns the milliseconds of the first listing and of a later one, and the bytes allocated.
async fn sample(count: usize) -> Result<[f64; 3]> {
    let mut testbed = Testbed::start(Duration::from_millis(2)).await?;
    let before = counting_allocator::bytes();
    let mut times = Vec::new();
    for round in 0..4 {
        // Replace one volume, so that the new one identifies the next offer.
        testbed.plugin.list(round..round + count);
        let (newest, start) = (Some(volume_id(round + count - 1)), Instant::now());
        testbed.start_provider().await?;
        let (offer, _) = testbed.framework.disk(|source| source.id == newest).await?;
        times.push(milliseconds_since(start));
        if offer.resources.len() < count {
            return Err(format!("{} of {count} volumes are offered", offer.resources.len()).into());
        }
    }
    let bytes = counting_allocator::bytes() - before;
    testbed.shutdown().await;
    Ok([times.remove(0), median(times), bytes as f64])
}
