//! The tree of roles, sorted by dominant share.
//!
//! Every role is a leaf `a/b/.` under the inner node for its path, so that the allocation of `a` itself
//! competes with that of `a/b` as a sibling. Weights belong to paths, and therefore to inner nodes. Only
//! *open* leaves, which can receive offers in the second stage, are ranked.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::Arc;

use mesos_resources::Quantities;

use crate::ranking::{self, Cursor, Rank, Ranking, SortKey};
use crate::table::{AgentKey, NodeKey, RoleKey, Slab};
use crate::tally::{Charge, Tally};

#[derive(Debug)]
pub(crate) struct Tree {
    nodes: Slab<NodeKey, Node>,
    root: NodeKey,
    paths: BTreeMap<Arc<str>, NodeKey>,
    weights: BTreeMap<String, f64>,
    /// The total against which shares are computed.
    total: Quantities,
    /// The nodes that changed since they were last ranked among their siblings.
    touched: Vec<NodeKey>,
    /// The number of times that all ordinals have been reassigned.
    renumberings: u64,
    /// An empty walk whose buffer is reused, to avoid an allocation for each agent.
    spare: Walk,
}

#[derive(Debug)]
struct Node {
    path: Arc<str>,
    parent: Option<NodeKey>,
    /// Sorted by path.
    children: Vec<NodeKey>,
    role: Option<RoleKey>,
    tally: Tally,
    /// The unreserved, non-revocable part of the tally.
    plain: Quantities,
    allocations: u64,
    /// The node's position in path order, used to break ties.
    ordinal: u64,
    /// The number of open leaves in this subtree.
    open: usize,
    /// The open children in fair order.
    ranking: Ranking<NodeKey>,
    /// The node's current sort key in its parent's ranking.
    sort_key: Option<SortKey>,
    touched: bool,
}

/// A walk over the open roles in fair order. The order is fixed when the walk starts, regardless of
/// allocations made during it.
#[derive(Debug, Default)]
pub(crate) struct Walk(Vec<(NodeKey, Cursor<NodeKey>)>);

impl Tree {
    pub(crate) fn new() -> Self {
        let mut tree = Self {
            nodes: Slab::new(),
            root: NodeKey::default(),
            paths: BTreeMap::new(),
            weights: BTreeMap::new(),
            total: Quantities::new(),
            touched: Vec::new(),
            renumberings: 0,
            spare: Walk::default(),
        };
        tree.root = tree.nodes.insert(Node::new(Arc::from(""), None, None, 0));
        tree
    }

    /// Adds a role that is not in the tree and returns its leaf, which is closed.
    pub(crate) fn insert(&mut self, path: &str, role: RoleKey) -> NodeKey {
        let mut parent = self.root;
        let ends = path.match_indices('/').map(|(at, _)| at).chain([path.len()]);
        for end in ends {
            let path = path.get(..end).unwrap_or(path);
            parent = match self.paths.get(path) {
                Some(node) => *node,
                None => self.insert_node(path, parent, None),
            };
        }
        self.insert_node(&format!("{path}/."), parent, Some(role))
    }

    fn insert_node(&mut self, path: &str, parent: NodeKey, role: Option<RoleKey>) -> NodeKey {
        let path: Arc<str> = Arc::from(path);
        let node = Node::new(path.clone(), Some(parent), role, self.ordinal(&path));
        let key = self.nodes.insert(node);
        self.paths.insert(path.clone(), key);
        let at = self.position(parent, &path);
        let Some(parent) = self.nodes.get_mut(parent) else { return key };
        parent.children.insert(at.min(parent.children.len()), key);
        if let [one, other] = parent.children[..] {
            // A sole child is not ranked, so both need ranking now.
            self.touch(one);
            self.touch(other);
        }
        key
    }

    /// Returns the index at which a path is, or would be inserted, among a node's children.
    fn position(&self, parent: NodeKey, path: &str) -> usize {
        let siblings = self.nodes.get(parent).map_or(&[][..], |parent| &parent.children);
        siblings.partition_point(|sibling| self.nodes.get(*sibling).is_some_and(|node| *node.path < *path))
    }

    /// Returns the ordinal for a new node, renumbering all nodes if there is no gap for it.
    fn ordinal(&mut self, path: &str) -> u64 {
        let ordinal_of = |neighbor: Option<(&Arc<str>, &NodeKey)>| {
            neighbor.and_then(|(_, key)| self.nodes.get(*key)).map(|node| node.ordinal)
        };
        let below = (Bound::Unbounded, Bound::Excluded(path));
        let above = (Bound::Excluded(path), Bound::Unbounded);
        let before = ordinal_of(self.paths.range::<str, _>(below).next_back());
        let after = ordinal_of(self.paths.range::<str, _>(above).next());
        if let Some(ordinal) = ranking::between(before, after) {
            return ordinal;
        }
        self.renumberings += 1;
        let mut ordinals = ranking::spread(self.paths.len() + 1);
        let mut new_ordinal = None;
        for (other, key) in &self.paths {
            if new_ordinal.is_none() && **other > *path {
                new_ordinal = ordinals.next();
            }
            if let (Some(node), Some(ordinal)) = (self.nodes.get_mut(*key), ordinals.next()) {
                node.ordinal = ordinal;
            }
        }
        for key in self.paths.values().copied().collect::<Vec<_>>() {
            self.touch(key);
        }
        new_ordinal.or_else(|| ordinals.next()).unwrap_or_default()
    }

    /// Removes a role's leaf, and any inner nodes that become empty.
    pub(crate) fn remove(&mut self, leaf: NodeKey) {
        self.set_open(leaf, false);
        let mut key = leaf;
        while let Some(node) = self.nodes.get_mut(key) {
            let Some(parent) = node.parent.filter(|_| node.children.is_empty()) else { break };
            let (sort_key, path) = (node.sort_key.take(), node.path.clone());
            let at = self.position(parent, &path);
            self.paths.remove(&path);
            self.nodes.remove(key);
            if let Some(parent) = self.nodes.get_mut(parent).filter(|parent| at < parent.children.len()) {
                parent.children.remove(at);
                parent.ranking.replace(key, sort_key, None);
            }
            key = parent;
        }
        // Keys of removed nodes are harmless in this list, as long as they do not accumulate.
        if self.touched.len() > 2 * self.nodes.len() {
            self.rerank();
        }
    }

    /// Sets whether a role can receive offers in the second stage.
    pub(crate) fn set_open(&mut self, leaf: NodeKey, open: bool) {
        if self.nodes.get(leaf).is_none_or(|node| (node.open > 0) == open) {
            return;
        }
        self.change(leaf, |node| {
            node.open = if open { node.open + 1 } else { node.open.saturating_sub(1) };
            Quantities::new()
        });
    }

    /// Adds to the allocation of a role and its ancestors. Returns the increase in the total of all roles,
    /// which counts a shared resource once however many roles hold copies.
    pub(crate) fn add(&mut self, leaf: NodeKey, agent: AgentKey, charge: &Charge) -> Quantities {
        self.change(leaf, |node| {
            node.allocations += 1;
            node.plain += &charge.plain;
            node.tally.add(agent, &charge.all)
        })
    }

    /// Subtracts from the allocation of a role and its ancestors. Returns the decrease in the total of all
    /// roles.
    pub(crate) fn subtract(&mut self, leaf: NodeKey, agent: AgentKey, charge: &Charge) -> Quantities {
        self.change(leaf, |node| {
            node.plain -= &charge.plain;
            node.tally.remove(agent, &charge.all)
        })
    }

    /// Applies `change` to a leaf and all its ancestors, and returns its result for the root.
    fn change(&mut self, leaf: NodeKey, mut change: impl FnMut(&mut Node) -> Quantities) -> Quantities {
        let mut difference = Quantities::new();
        let mut next = Some(leaf);
        while let Some(key) = next {
            let Some(node) = self.nodes.get_mut(key) else { break };
            difference = change(node);
            next = node.parent;
            self.touch(key);
        }
        difference
    }

    fn touch(&mut self, key: NodeKey) {
        if let Some(node) = self.nodes.get_mut(key).filter(|node| !node.touched) {
            node.touched = true;
            self.touched.push(key);
        }
    }

    /// Returns a role's allocation.
    pub(crate) fn amounts(&self, leaf: NodeKey) -> Option<&Quantities> {
        Some(self.nodes.get(leaf)?.tally.amounts())
    }

    /// Returns the unreserved, non-revocable allocation of the subtree at `path`.
    pub(crate) fn plain_below(&self, path: &str) -> Option<&Quantities> {
        Some(&self.nodes.get(*self.paths.get(path)?)?.plain)
    }

    /// Returns the allocation of the subtree at `path`, and its dominant share of the cluster.
    pub(crate) fn at_or_below(&self, path: &str) -> Option<(&Quantities, f64)> {
        let amounts = self.nodes.get(*self.paths.get(path)?)?.tally.amounts();
        Some((amounts, amounts.dominant_share(&self.total)))
    }

    /// Returns the paths of the direct children of `path`, sorted by name.
    pub(crate) fn child_paths(&self, path: &str) -> impl Iterator<Item = &str> {
        let children = self.paths.get(path).and_then(|node| self.nodes.get(*node)).map(|node| &node.children);
        let children = children.into_iter().flatten().filter_map(|child| self.nodes.get(*child));
        children.filter(|child| child.role.is_none()).map(|child| &*child.path)
    }

    /// Returns the number of allocations made to a role.
    pub(crate) fn allocations(&self, leaf: NodeKey) -> u64 {
        self.nodes.get(leaf).map_or(0, |node| node.allocations)
    }

    /// Returns the position of a role's leaf in path order.
    pub(crate) fn ordinal_of(&self, leaf: NodeKey) -> u64 {
        self.nodes.get(leaf).map_or(0, |node| node.ordinal)
    }

    /// Returns the number of times that all ordinals have been reassigned.
    pub(crate) fn renumberings(&self) -> u64 {
        self.renumberings
    }

    /// Returns a role's unweighted dominant share of the cluster.
    pub(crate) fn dominant_share(&self, leaf: NodeKey) -> f64 {
        self.amounts(leaf).map_or(0.0, |amounts| amounts.dominant_share(&self.total))
    }

    /// Sets the total against which shares are computed.
    pub(crate) fn set_total(&mut self, total: Quantities) {
        self.total = total;
    }

    pub(crate) fn weight(&self, path: &str) -> f64 {
        self.weights.get(path).copied().unwrap_or(1.0)
    }

    pub(crate) fn set_weight(&mut self, path: &str, weight: f64) {
        self.weights.insert(path.to_owned(), weight);
        if let Some(node) = self.paths.get(path) {
            self.touch(*node);
        }
    }

    fn sort_key(&self, node: &Node) -> SortKey {
        SortKey::new(node.tally.amounts(), self.weight(&node.path), node.allocations, node.ordinal)
    }

    /// Updates the rankings for the nodes that changed.
    fn rerank(&mut self) {
        while let Some(key) = self.touched.pop() {
            let Some(node) = self.nodes.get_mut(key) else { continue };
            node.touched = false;
            let old = node.sort_key.take();
            let Some(node) = self.nodes.get(key) else { continue };
            let Some(parent) = node.parent else { continue };
            let alone = self.nodes.get(parent).is_some_and(|parent| parent.children.len() == 1);
            let (allocations, ordinal) = (node.allocations, node.ordinal);
            let share =
                (!alone && node.open > 0).then(|| (node.tally.amounts().clone(), self.weight(&node.path)));
            let Some(Node { ranking, .. }) = self.nodes.get_mut(parent) else { continue };
            let new = share.map(|(amounts, weight)| ranking.sort_key(&amounts, weight, allocations, ordinal));
            ranking.replace(key, old, new.clone());
            if let Some(node) = self.nodes.get_mut(key) {
                node.sort_key = new;
            }
        }
    }

    /// Starts a walk over the open roles in fair order.
    pub(crate) fn walk(&mut self) -> Walk {
        self.walk_below(self.root)
    }

    /// Returns the node for `path` if its subtree has an open role.
    pub(crate) fn open_node(&self, path: &str) -> Option<NodeKey> {
        self.paths.get(path).copied().filter(|key| self.nodes.get(*key).is_some_and(|node| node.open > 0))
    }

    /// Starts a walk over the open roles below a node.
    pub(crate) fn walk_below(&mut self, node: NodeKey) -> Walk {
        self.rerank();
        let mut walk = std::mem::take(&mut self.spare);
        self.enter(&mut walk, node);
        walk
    }

    fn enter(&mut self, walk: &mut Walk, key: NodeKey) {
        let Some(node) = self.nodes.get_mut(key) else { return };
        let cursor = match node.children[..] {
            [child] => Cursor::over((node.open > 0).then_some(child)),
            _ => node.ranking.open(&self.total),
        };
        walk.0.push((key, cursor));
    }

    /// Returns the next role in a walk.
    pub(crate) fn next(&mut self, walk: &mut Walk) -> Option<RoleKey> {
        loop {
            let (key, cursor) = walk.0.last_mut()?;
            let child = self.nodes.get(*key).and_then(|node| node.ranking.next(cursor));
            match child {
                Some(mut child) => {
                    // The only child of an open node is open.
                    while let [only] = self.nodes.get(child)?.children[..] {
                        child = only;
                    }
                    match self.nodes.get(child)?.role {
                        Some(role) => return Some(role),
                        None => self.enter(walk, child),
                    }
                }
                None => self.leave(walk),
            }
        }
    }

    fn leave(&mut self, walk: &mut Walk) {
        if let Some((key, cursor)) = walk.0.pop()
            && let Some(node) = self.nodes.get_mut(key)
        {
            node.ranking.close(&cursor);
        }
    }

    /// Ends a walk, whether or not it is complete.
    pub(crate) fn finish(&mut self, mut walk: Walk) {
        while !walk.0.is_empty() {
            self.leave(&mut walk);
        }
        self.spare = walk;
    }

    /// Returns the open roles at or below `paths`, in the order in which a walk would visit them.
    pub(crate) fn roles_below<'p>(&self, paths: impl Iterator<Item = &'p str>) -> Vec<RoleKey> {
        let mut leaves = Vec::new();
        let mut inner: Vec<NodeKey> = paths.filter_map(|path| self.paths.get(path).copied()).collect();
        while let Some(key) = inner.pop() {
            let Some(node) = self.nodes.get(key).filter(|node| node.open > 0) else { continue };
            match node.role {
                Some(role) => leaves.push((key, role)),
                None => inner.extend(&node.children),
            }
        }
        // Most reservations match a single role, in which case no rank is computed.
        leaves.sort_by_cached_key(|(leaf, role)| (self.ranks(*leaf), *role));
        leaves.dedup();
        leaves.into_iter().map(|(_, role)| role).collect()
    }

    /// Returns the nodes that determine a leaf's position in a walk, root first: those that have siblings.
    pub(crate) fn ranked_path(&self, leaf: NodeKey) -> Vec<NodeKey> {
        let parent = |key: &NodeKey| self.nodes.get(*key)?.parent;
        let has_siblings = |key: &NodeKey| {
            parent(key).and_then(|it| self.nodes.get(it)).is_some_and(|it| it.children.len() > 1)
        };
        let mut path: Vec<_> = std::iter::successors(Some(leaf), parent).filter(has_siblings).collect();
        path.reverse();
        path
    }

    /// Returns a node's current rank among its siblings.
    pub(crate) fn rank(&self, key: NodeKey) -> Rank {
        self.nodes.get(key).map(|node| self.sort_key(node).rank(&self.total)).unwrap_or_default()
    }

    /// Returns the ranks that a node and its ancestors had when the latest walk started, root first.
    pub(crate) fn ranks_in_latest_walk(&self, leaf: NodeKey) -> Vec<Rank> {
        let chain = std::iter::successors(self.nodes.get(leaf), |node| self.nodes.get(node.parent?));
        let sort_keys = chain.filter_map(|node| node.sort_key.as_ref());
        let mut ranks: Vec<_> = sort_keys.map(|sort_key| sort_key.rank(&self.total)).collect();
        ranks.reverse();
        ranks
    }

    /// Returns the ranks of a node and its ancestors, root first.
    fn ranks(&self, leaf: NodeKey) -> Vec<Rank> {
        let chain = std::iter::successors(self.nodes.get(leaf), |node| self.nodes.get(node.parent?));
        let mut ranks: Vec<_> = chain.map(|node| self.sort_key(node).rank(&self.total)).collect();
        ranks.reverse();
        ranks
    }
}

impl Node {
    fn new(path: Arc<str>, parent: Option<NodeKey>, role: Option<RoleKey>, ordinal: u64) -> Self {
        Self {
            path,
            parent,
            children: Vec::new(),
            role,
            tally: Tally::default(),
            plain: Quantities::new(),
            allocations: 0,
            ordinal,
            open: 0,
            ranking: Ranking::new(),
            sort_key: None,
            touched: false,
        }
    }
}

#[cfg(test)]
mod tests;
