/** What the commands of one entry share: a memory budget, and the exceptions that undo a command. */
@NullMarked
package io.cairn.store.entry;

import org.jspecify.annotations.NullMarked;
