package io.cairn.store.command;

/** The authorization that a request requires while authentication is on. */
@FunctionalInterface
public interface RequiredPermission {
    /** Requires any authenticated user. */
    RequiredPermission USER = Rights::isAuthenticated;

    /** Requires the role root. */
    RequiredPermission ADMIN = Rights::isAdmin;

    /**
     * Permits a command without a user, which therefore must never be made from a request that is not yet authorized. Such
     * commands come from a peer or the embedding application.
     */
    RequiredPermission PEER_OR_ADMIN = rights -> !rights.isAuthenticated() || rights.isAdmin();

    boolean isGrantedBy(Rights rights);

    /** Requires access to everything that the operation could read or write. */
    record Execute(Operation operation) implements RequiredPermission {
        @Override
        public boolean isGrantedBy(Rights rights) {
            return operation.isAllowed(rights);
        }
    }

    /** Requires write access to every key attached to a lease. */
    record WriteLease(long id) implements RequiredPermission {
        @Override
        public boolean isGrantedBy(Rights rights) {
            return rights.isAuthenticated() && rights.mayWriteLease(id);
        }
    }

    /** Requires read access to every key attached to a lease. */
    record ReadLease(long id) implements RequiredPermission {
        @Override
        public boolean isGrantedBy(Rights rights) {
            return rights.isAuthenticated() && rights.mayReadLease(id);
        }
    }
}
