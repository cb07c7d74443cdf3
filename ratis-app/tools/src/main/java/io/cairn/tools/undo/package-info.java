/** Compares the keys of a prefix with an earlier state, and reverts them to it. */
@NullMarked
package io.cairn.tools.undo;

import org.jspecify.annotations.NullMarked;
