/**
 * What the commands of one entry share: the memory budget, the users' shares of a limit, and the exceptions that roll
 * back a command. Start with {@link io.cairn.store.entry.EntryLimit}. {@code docs/internals/decisions.md} explains why
 * the limit is replicated.
 */
@NullMarked
package io.cairn.store.entry;

import org.jspecify.annotations.NullMarked;
