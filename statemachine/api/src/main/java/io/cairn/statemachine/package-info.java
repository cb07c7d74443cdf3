/** What an application implements and calls to run code of its own in the cluster. Start with {@link io.cairn.statemachine.StateMachine}. */
@NullMarked
package io.cairn.statemachine;

import org.jspecify.annotations.NullMarked;
