//! A reader who keeps everything that was readable during 30 days, and combines it with exact linear algebra.

use std::collections::BTreeSet;

/// The people behind a published sum, each with the value that counted. Without the values, nobody's value ever changes.
pub type Sum = BTreeSet<(String, String)>;

/// Ranks of matrices of zeros and ones are computed modulo this prime. That is exact up to a rank of 36: by Hadamard's
/// bound no determinant of such a matrix is as large as the prime, so none that is not zero becomes zero.
const PRIME: u128 = (1 << 61) - 1;

fn inverse(number: u128) -> u128 {
    let (mut result, mut power, mut exponent) = (1, number, PRIME - 2);
    while exponent > 0 {
        if exponent & 1 == 1 {
            result = result * power % PRIME;
        }
        power = power * power % PRIME;
        exponent >>= 1;
    }
    result
}

/// Brings a matrix to reduced row echelon form, and returns the column of each row's leading one.
fn reduce(rows: &mut Vec<Vec<u128>>) -> Vec<usize> {
    let mut leading = Vec::new();
    for column in 0..rows.first().map_or(0, Vec::len) {
        let done = leading.len();
        let Some(pivot) = (done..rows.len()).find(|row| rows[*row][column] != 0) else {
            continue;
        };
        rows.swap(done, pivot);
        let factor = inverse(rows[done][column]);
        rows[done]
            .iter_mut()
            .for_each(|cell| *cell = *cell * factor % PRIME);
        let pivot = rows[done].clone();
        for (place, row) in rows.iter_mut().enumerate() {
            let factor = PRIME - row[column];
            if place != done && row[column] != 0 {
                for (cell, pivot) in row.iter_mut().zip(&pivot) {
                    *cell = (*cell + factor * pivot) % PRIME;
                }
            }
        }
        leading.push(column);
    }
    rows.truncate(leading.len());
    leading
}

/// Returns two people such that some linear combination of the sums is about nobody else. Finding none means that no
/// combination describes fewer than three people.
pub fn isolated(sums: &BTreeSet<Sum>) -> Option<(String, String)> {
    let columns: Vec<&(String, String)> = sums
        .iter()
        .flatten()
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect();
    let people: Vec<&String> = columns
        .iter()
        .map(|(person, _)| person)
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect();
    let mut rows: Vec<Vec<u128>> = sums
        .iter()
        .map(|sum| {
            columns
                .iter()
                .map(|column| u128::from(sum.contains(*column)))
                .collect()
        })
        .collect();
    let leading = reduce(&mut rows);
    assert!(
        leading.len() <= 36,
        "the arithmetic is exact up to a rank of 36"
    );
    let is_about_nobody_else = |few: [&String; 2]| {
        // Rows that lead outside of the few people's columns stay independent without these columns.
        let mut others: Vec<Vec<u128>> = rows
            .iter()
            .zip(&leading)
            .filter(|(_, column)| few.contains(&&columns[**column].0))
            .map(|(row, _)| {
                let cells = row.iter().zip(&columns);
                cells
                    .filter(|(_, column)| !few.contains(&&column.0))
                    .map(|(cell, _)| *cell)
                    .collect()
            })
            .collect();
        let count = others.len();
        reduce(&mut others).len() < count
    };
    people.iter().enumerate().find_map(|(place, one)| {
        let others = &people[..place];
        let found = others
            .iter()
            .find(|other| is_about_nobody_else([one, other]));
        found.map(|other| ((*one).clone(), (*other).clone()))
    })
}
