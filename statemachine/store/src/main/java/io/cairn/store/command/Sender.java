package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Tenant;
import java.util.function.Predicate;

/**
 * The user who sent a command, and what the command may use.
 *
 * @param user the name of the user; empty if unauthenticated
 * @param tenant the {@link Tenant} whose share of each limit the command counts against. No shares apply before cluster
 *     version 7.
 * @param writable tests whether the user may write all keys and logs of a range
 * @param hasSpace whether the command may add data. During a NOSPACE alarm, only a {@linkplain Trait#COMMITS_CURSOR cursor commit} may.
 */
public record Sender(String user, Tenant tenant, Predicate<KeyRange> writable, boolean hasSpace) {
    public boolean mayWrite(LogSelector logs) {
        return writable.test(logs.range());
    }
}
