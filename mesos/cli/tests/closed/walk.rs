//! Every route and message, as a stranger, as another user and as a task.
