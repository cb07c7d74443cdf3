/** Records as the commands, results and values of a state machine, in JSON. */
@NullMarked
package io.cairn.json;

import org.jspecify.annotations.NullMarked;
