/** Verifies the responses that clients received in a run, with one check per guarantee. */
@NullMarked
package io.cairn.chaos.check;

import org.jspecify.annotations.NullMarked;
