/**
 * The API for running application code in the cluster as a replicated state machine. Start with
 * {@link io.cairn.statemachine.StateMachine}.
 */
@NullMarked
package io.cairn.statemachine;

import org.jspecify.annotations.NullMarked;
