/** Commands that compare two states of the keys, and undo changes with ordinary transactions. */
@NullMarked
package io.cairn.cli.undo;

import org.jspecify.annotations.NullMarked;
