/**
 * JSON support for using Java records as the commands, results and values of a state machine. Start with
 * {@link io.cairn.json.TypedJsonMachine} or {@link io.cairn.json.RecordCodec}.
 */
@NullMarked
package io.cairn.json;

import org.jspecify.annotations.NullMarked;
