package io.cairn.consensus;

import io.cairn.statemachine.StateMachine;
import io.cairn.store.command.Versions;

/**
 * The state machine that this peer was started with.
 *
 * @param checksum the first digits of the SHA-256 of the state machine's file; empty in an embedded peer
 */
public record LocalMachine(StateMachine code, Versions.Machine id, String checksum) {
    /** @throws IllegalArgumentException if the machine's version is below 1 */
    public LocalMachine(StateMachine code, String checksum) {
        this(code, Versions.Machine.of(code), checksum);
    }
}
