package io.cairn.store.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import java.util.function.Predicate;

/**
 * Who may call the state machine. Write permission on the key {@code cairn:machine} allows all commands, and read
 * permission all queries. A permission on {@code cairn:machine/NAME} allows those with that name. Only the state machine
 * knows the name of a request, so a user who has any such permission gets as far as that call.
 */
public final class MachinePermissions {
    public static final Bytes KEY = Bytes.utf8("cairn:machine");

    private static final KeyRange ALL = KeyRange.single(KEY);
    private static final KeyRange NAMED = KeyRange.prefix(Bytes.utf8(KEY.text() + "/"));

    /** Allows some queries or all. */
    public static final RequiredPermission ANY_QUERY = rights -> rights.mayRead(ALL) || rights.mayReadPartOf(NAMED);

    private MachinePermissions() {}

    static boolean allowsAnyCommand(Rights rights) {
        return rights.mayWrite(ALL) || rights.mayWritePartOf(NAMED);
    }

    /** @param name see {@link io.cairn.statemachine.StateMachine#nameOfQuery} */
    public static RequiredPermission toQuery(String name) {
        return rights -> allows(rights::mayRead, name);
    }

    static boolean allows(Predicate<KeyRange> covers, String name) {
        return covers.test(ALL)
                || (!name.isEmpty()
                        && covers.test(KeyRange.single(Bytes.utf8(NAMED.start().text() + name))));
    }
}
