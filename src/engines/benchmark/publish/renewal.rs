//! Keeps published values near the current ones: renews outdated blocks, and suppresses some that
//! cannot be renewed.
//!
//! A block is *outdated* if a member's `bucket` in `<name>_people` differs from the published one,
//! `released`. It is *unfit* if its sum would reveal values, because nearly all are equal or one or
//! two dominate. [`Blocks::is_fit`] has the exceptions.
//!
//! A *renewal* publishes a block's current values. It needs k changed members, since readers can
//! subtract the old sum from the new one. Blocks last published over 30 days ago are *settled*, and
//! those of one label can reach k *jointly*: with k = 5, two Oslo blocks with three and two changed
//! salaries are renewed together. Each label is *due* for that review once a day.

use super::blocks::{Blocks, Series, buckets, values};
use crate::engines::benchmark::arithmetic::distribution::{self, BucketedValue};
use crate::engines::benchmark::objects::name::fill_placeholder;
use crate::pg::query::Record;
use std::iter::repeat_n;

/// Lists the due labels: those with blocks whose last review was at least a day ago, or never.
const DUE: &str = "
SELECT dimensions AS label, reviewed_at FROM <groups>
WHERE buckets <> '{}' AND (reviewed_at <= now() - interval '1 day' OR reviewed_at IS NULL)";

/// Finds the outdated, settled blocks of due labels, and those of the blocks $1 in which at least
/// $2 members have a new bucket. A label such as `{Oslo,NULL}` has members with any job, so
/// `combination` lists the values of `dimensions` under which to look for them.
const OUTDATED: &str = "
WITH due AS MATERIALIZED (<due>),
combination AS (
    SELECT label FROM due
    UNION SELECT dimensions FROM due JOIN <groups> ON dimensions @> array_remove(label, NULL) WHERE num_nulls(VARIADIC label) > 0),
found AS (
    SELECT block, true AS is_touched FROM <people> WHERE block = ANY ($1) AND bucket <> released GROUP BY block HAVING count(*) >= $2
    UNION ALL
    SELECT block, false FROM combination CROSS JOIN LATERAL (
        SELECT block FROM <people> WHERE dimensions = label AND bucket <> released OFFSET 0) AS person),
outdated AS MATERIALIZED (
    SELECT * FROM (
        SELECT block.*, is_touched, reviewed_at, due.label IS NOT NULL AND released_at < now() - <cooldown> AS is_reviewed
        FROM (SELECT block, bool_or(is_touched) AS is_touched FROM found GROUP BY block) AS one
        CROSS JOIN LATERAL (SELECT block, label, members, released_at FROM <blocks> WHERE block = one.block OFFSET 0) AS block
        LEFT JOIN due USING (label)) AS block
    WHERE is_touched OR is_reviewed)
SELECT block, dense_rank() OVER (ORDER BY label), is_reviewed, present.*,
       CASE WHEN is_reviewed AND released_at + periods * interval '90 days' > coalesce(reviewed_at, '-infinity')
            THEN periods::integer END, label[<series>]
FROM outdated, floor(date_part('epoch', now() - released_at) / (90 * 86400)) AS periods, LATERAL (
    SELECT array_agg(value), array_agg(bucket), array_agg(bucket - released) FILTER (WHERE bucket <> released),
           count(*) FILTER (WHERE bucket <> released AND (released_at <= now() - <cooldown> OR bucket <> ALL (coalesce(former, '{}'))))
    FROM <people> WHERE subject = ANY (members) <in_series>) AS present
ORDER BY label, block";

/// Stores the time and the blocks of each label's joint renewal, because a concurrent withdrawal
/// from one of them may have to hide the others. $1 has each block once per changed member.
const RECORD_JOINT_RENEWAL: &str = "
UPDATE <groups> SET (renewed_at, renewed) = (now(), joint.blocks)
FROM (SELECT (SELECT label FROM <blocks> WHERE block = one), array_agg(one) AS blocks FROM unnest($1) AS one GROUP BY 1) AS joint
WHERE dimensions = label";

/// Returns the block $1 if suppressing it would empty no main group. For the label `{Oslo,nurse}`,
/// Oslo, the nurses and the total must each have another block.
const SPARE: &str = "
SELECT block FROM <blocks> WHERE block = $1 AND NOT EXISTS (
    SELECT FROM generate_series(<series>, cardinality(label)) AS place
    WHERE (place = 0 OR label[place] IS NOT NULL) AND cardinality(members) >= (
        SELECT sum(count) FROM <groups> CROSS JOIN unnest(counts) AS count
        WHERE dimensions[:<series>] = label[:<series>] AND (place = 0 OR dimensions[place] = label[place])))";

/// Finds the due labels in which at least $1 people, and 5 % of the label's people, have no block
/// because their values were unfit, and nobody is in a cooldown. Returns the series, these people's
/// buckets, and the published bucket and the block of each member of the label's settled blocks.
///
/// It reads the buckets of the failed attempt (`tried`) instead of the current ones, so that one
/// person's later change cannot affect the outcome.
const UNFIT_WAITING: &str = "
WITH waiting AS MATERIALIZED (
    SELECT label, array_agg(tried) FILTER (WHERE tried IS NOT NULL) AS buckets
    FROM (<due> AND has_failed_deal) AS due JOIN <people> ON dimensions = label AND block IS NULL GROUP BY label
    HAVING count(tried) >= greatest($1, (SELECT people / 20 FROM <groups> WHERE dimensions = label)) AND max(rests_until) <= now())
SELECT label[<series>], waiting.buckets, member.* FROM waiting CROSS JOIN LATERAL (
    SELECT array_agg(bucket), array_agg(block) FROM (
        SELECT unnest(buckets) AS bucket, block FROM <blocks> AS block
        WHERE block.label = waiting.label AND released_at < now() - <cooldown> ORDER BY block) AS member) AS member";

/// Clears `has_failed_deal` for the label of the blocks $1, so that one failed attempt to form
/// blocks causes older blocks to be suppressed only once.
const CLEAR_FAILURE: &str = "
UPDATE <groups> SET has_failed_deal = false WHERE dimensions = (SELECT label FROM <blocks> WHERE block = $1[1])";

/// Finds the blocks that still publish a mistaken import, such as salaries in cents, after its
/// undo. These are the blocks renewed in the last 30 days with a *returned* member, whose bucket is
/// again one that was published earlier (`former`). In their label, $2 members must have returned
/// in the same direction by more than a factor of two, and the returns must exceed a quarter of the
/// published sum. Finds nothing unless one of the blocks $1 has a returned member.
///
/// Each condition is needed. In simulations, judging single blocks missed partial imports, omitting
/// the thresholds excluded up to half of the people, and counting zeros excluded up to 29 % of
/// those who answered a yes-or-no question.
const UNDONE: &str = "
WITH returned AS NOT MATERIALIZED (
    SELECT block, label, bucket, released FROM <people> AS person CROSS JOIN LATERAL (
        SELECT label FROM <blocks> WHERE block = person.block AND released_at > now() - <cooldown> OFFSET 0) AS recent
    WHERE bucket <> released AND bucket = ANY (former))
SELECT unnest(array_agg(DISTINCT block)) FROM returned
WHERE EXISTS (SELECT FROM returned WHERE block = ANY ($1))
GROUP BY label
HAVING greatest(count(*) FILTER (WHERE bucket <> 0 AND abs(released) > 2 * abs(bucket)),
                count(*) FILTER (WHERE released <> 0 AND abs(bucket) > 2 * abs(released))) >= $2
   AND 4 * abs(sum(bucket - released)) > (
        SELECT sum(abs(value) * count) FROM <groups>, unnest(buckets, counts) AS bin (value, count) WHERE dimensions = label)";

struct Outdated {
    block: i32,
    label: i64,
    series: Series,
    /// The block is settled and its label is due, so it can take part in a joint renewal.
    is_reviewed: bool,
    values: Vec<BucketedValue>,
    /// The current bucket minus the published one, for each member for whom they differ.
    differences: Vec<f64>,
    /// The number of members whose current bucket differs from the published one. Unless the block
    /// is settled, it must also differ from those published earlier (`former`). Only they count
    /// towards the k changes of a renewal.
    changed: i64,
    /// 1 at the first review after the block's published values became 90 days old, 2 at the first
    /// after 180 days, and so on. It is 0 at all other times, and the block is then not suppressed
    /// for its age.
    periods: i32,
}

/// Renews or suppresses the outdated blocks among `touched`, in which a member may have changed,
/// and among the settled blocks of due labels. Blocks with too few changes stay as they are.
pub fn renew(blocks: &Blocks, touched: Vec<i32>) {
    let read = |row: &Record| Outdated {
        block: row.value(1),
        label: row.value(2),
        is_reviewed: row.value(3),
        values: values(row, 4),
        differences: row.value(6),
        changed: row.value(7),
        periods: row.value(8),
        series: row.text(9),
    };
    let arguments = [touched.into(), blocks.k.into()];
    let outdated =
        blocks
            .name
            .indexed_rows(&fill_placeholder(OUTDATED, "due", DUE), &arguments, read);

    let mut renewed = Vec::new();
    let mut joint = Vec::new();
    let mut unfit = Vec::new();
    let mut aged = Vec::new();
    for label in outdated.chunk_by(|a, b| a.label == b.label) {
        let is_fit = |one: &Outdated| blocks.is_fit(&one.series, &one.values);
        let settled = || label.iter().filter(|one| one.is_reviewed);
        let settled_changes: i64 = settled().map(|one| one.changed).sum();
        let is_joint = may_renew(
            blocks,
            &settled().filter(|one| is_fit(one)).collect::<Vec<_>>(),
        );

        for one in label {
            let is_fit = is_fit(one);
            // Suppress an unfit block only after k changes, which settled blocks can reach jointly.
            // If one change made it disappear, readers would learn about that value.
            let changes = if one.is_reviewed {
                settled_changes
            } else {
                one.changed
            };
            if !is_fit && changes >= blocks.k {
                unfit.push(one.block);
            } else if is_fit && is_joint && one.is_reviewed {
                renewed.push(one.block);
                joint.extend(repeat_n(one.block, one.changed as usize));
            } else if is_fit && may_renew(blocks, &[one]) {
                renewed.push(one.block);
            } else if one.periods > 0 && one.changed >= 2 {
                aged.push(one);
            }
        }
    }

    blocks.suppress(unfit);
    blocks.renew(renewed);
    blocks.change(RECORD_JOINT_RENEWAL, &joint);

    // Suppress the blocks that have two or more changed members, and were not renewed for 90 days.
    // The last block of the total, or of a dimension's value such as Oslo, gets another 90 days.
    let (first_time, again): (Vec<&Outdated>, Vec<_>) =
        aged.into_iter().partition(|one| one.periods == 1);
    blocks.suppress(again.iter().map(|one| one.block).collect());
    for one in first_time {
        blocks.suppress(blocks.execute(SPARE, &[one.block.into()]));
    }
}

/// Suppresses the blocks that publish a mistaken bulk change, such as amounts in cents, after its
/// undo.
///
/// These blocks cannot be renewed for 30 days. If one member's value has really changed meanwhile,
/// the new sum minus the one before the mistake would reveal that change.
pub fn suppress_undone(blocks: &Blocks, touched: Vec<i32>) {
    if !touched.is_empty() {
        let arguments = [touched.into(), blocks.k.into()];
        let undone = blocks
            .name
            .indexed_rows(UNDONE, &arguments, |row| row.value(1));
        blocks.suppress(undone);
    }
}

/// Checks whether the blocks `together` may be renewed. They need k changed members in all. Unless
/// the values are those of a scale, no one or two changes may dominate the sum of all changes.
fn may_renew(blocks: &Blocks, together: &[&Outdated]) -> bool {
    let differences = together.iter().flat_map(|one| &one.differences);
    together.iter().map(|one| one.changed).sum::<i64>() >= blocks.k
        && (blocks.is_scale || distribution::is_balanced(differences.copied()))
}

/// Helps people who have no block because their values are unfit, such as ten equal answers.
/// Suppresses enough settled blocks of their label that all values together are fit, so that all
/// can enter new blocks after the 30-day cooldown. The label's statistics would otherwise stay
/// biased. This happens at most once per failed attempt to form blocks, and only for the labels
/// that [`UNFIT_WAITING`] finds.
pub fn free_members_for_unfit(blocks: &Blocks) {
    let read = |row: &Record| {
        let numbers = row.value::<Vec<i32>>(4);
        (row.text(1), buckets(row, 2), buckets(row, 3), numbers)
    };
    let query = fill_placeholder(UNFIT_WAITING, "due", DUE);
    let labels = blocks.name.indexed_rows(&query, &[blocks.k.into()], read);

    for (series, waiting, members, numbers) in labels {
        let mut count = 0;
        while count < members.len() {
            // Try twice as many members as before, rounded up to whole blocks. `numbers` has each
            // member's block, in ascending order.
            let last = numbers[(2 * count).clamp(1, members.len()) - 1];
            count = numbers.partition_point(|block| *block <= last);
            if blocks.is_fit(&series, &[&waiting[..], &members[..count]].concat()) {
                blocks.change(CLEAR_FAILURE, &numbers);
                blocks.suppress(numbers[..count].to_vec());
                break;
            }
        }
    }
}

/// Suppresses each block whose members all have one published bucket, or all but one do, unless
/// most people of the series have that bucket. Runs when the option `unanimous` returns to `hide`.
pub fn suppress_too_equal(blocks: &Blocks) {
    let all = "SELECT block, label[<series>], buckets FROM <blocks>";
    let read = |row: &Record| (row.value(1), row.text(2), buckets(row, 3));
    let all = blocks.name.rows(all, &[], read).into_iter();
    let equal = all.filter(|(_, series, values)| blocks.are_too_equal(series, values));
    blocks.suppress(equal.map(|(block, ..)| block).collect());
}
