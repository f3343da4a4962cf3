use mesos_updates::Uuid;

/// A seeded ID generator, which keeps the model deterministic.
///
/// It uses xoshiro256++, because IDs must be unique but do not need to be unpredictable.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Ids([u64; 4]);

impl Ids {
    pub(crate) fn new(seed: [u8; 32]) -> Self {
        let mut state = [0; 4];
        for (word, bytes) in state.iter_mut().zip(seed.as_chunks().0) {
            *word = u64::from_be_bytes(*bytes);
        }
        // An all-zero state would produce only zeros.
        state[0] |= 1;
        Ids(state)
    }

    fn next(&mut self) -> u64 {
        let s = &mut self.0;
        let result = s[0].wrapping_add(s[3]).rotate_left(23).wrapping_add(s[0]);
        let t = s[1] << 17;
        s[2] ^= s[0];
        s[3] ^= s[1];
        s[1] ^= s[2];
        s[0] ^= s[3];
        s[2] ^= t;
        s[3] = s[3].rotate_left(45);
        result
    }

    /// Returns a random (version 4) UUID.
    pub(crate) fn uuid(&mut self) -> Uuid {
        let [high, low] = [self.next(), self.next()];
        let bits = u128::from(high) << 64 | u128::from(low);
        let marked = bits & !(0xf << 76) & !(0x3 << 62) | 0x4 << 76 | 0x2 << 62;
        Uuid(marked.to_be_bytes())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::HashSet;

    #[test]
    fn same_seed_generates_the_same_ids() {
        let (mut a, mut b) = (Ids::new([7; 32]), Ids::new([7; 32]));
        assert_eq!(a.uuid(), b.uuid());
        assert_ne!(Ids::new([8; 32]).uuid(), Ids::new([7; 32]).uuid());
    }

    #[test]
    fn ids_are_unique_version_4_uuids() {
        let mut ids = Ids::new([0; 32]);
        let all: HashSet<String> = (0..1000).map(|_| ids.uuid().to_string()).collect();
        assert_eq!(all.len(), 1000);
        assert!(all.iter().all(|id| id.as_bytes()[14] == b'4' && b"89ab".contains(&id.as_bytes()[19])));
    }
}
