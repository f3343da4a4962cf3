//! An executor can do only its own work, and no daemon lends its trust.
