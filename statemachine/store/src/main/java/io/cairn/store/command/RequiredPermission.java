package io.cairn.store.command;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command.LeaseGrant;
import io.cairn.store.command.Command.LeaseRevoke;
import io.cairn.store.command.Command.OpenSession;
import io.cairn.store.command.Command.SessionWrite;
import io.cairn.store.command.Operation.Range;

/** The authorization that a request requires. */
public sealed interface RequiredPermission {
    /** Requires any authenticated user. */
    RequiredPermission USER = new AnyUser();

    /** Requires the role root. */
    RequiredPermission ADMIN = new Admin();

    /** See {@link #USER}. */
    record AnyUser() implements RequiredPermission {}

    /** See {@link #ADMIN}. */
    record Admin() implements RequiredPermission {}

    /** Requires access to all keys that the operation could read or write, in any branch. */
    record Execute(Operation operation) implements RequiredPermission {}

    /** Requires write access to every key attached to a lease. */
    record WriteLease(long id) implements RequiredPermission {}

    /** Requires read access to every key attached to a lease. */
    record ReadLease(long id) implements RequiredPermission {}

    /** Requires read access to a whole range, including keys that do not exist yet. */
    static RequiredPermission read(KeyRange range) {
        return new Execute(Range.of(range));
    }

    /** Returns the permission that a client command requires; unlisted commands default to admin. */
    static RequiredPermission of(Command command) {
        if (command instanceof Operation operation) {
            return new Execute(operation);
        }
        if (command instanceof LeaseRevoke revoke) {
            return new WriteLease(revoke.id());
        }
        if (command instanceof SessionWrite sessionWrite) {
            return of(sessionWrite.write());
        }
        return command instanceof LeaseGrant || command instanceof OpenSession ? USER : ADMIN;
    }
}
