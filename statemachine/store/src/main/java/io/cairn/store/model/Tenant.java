package io.cairn.store.model;

/**
 * The party that a request is charged to when callers share a limit. See {@link #mayHold} for the shares. Compared by
 * value.
 *
 * @param user the name of the user, or empty unless the kind is {@link Kind#USER}
 */
public record Tenant(Kind kind, String user) {
    public static final Tenant ADMIN = new Tenant(Kind.ADMIN, "");
    public static final Tenant ANONYMOUS = new Tenant(Kind.ANONYMOUS, "");

    /**
     * An eighth of each limit is reserved for administrators, such as 128 of 1,024. Unauthenticated callers may
     * together hold at most the same amount.
     */
    private static final int RESERVE_DIVISOR = 8;

    /**
     * A user must leave a quarter of the available amount for other users. For example, if 896 are available, a user
     * must leave 224.
     */
    private static final int HEADROOM_DIVISOR = 4;

    /** The classes of callers. */
    public enum Kind {
        /** A user with the root role, or any caller while authentication is off. */
        ADMIN,
        /** Any other authenticated user. */
        USER,
        /** A caller without valid credentials while authentication is on. */
        ANONYMOUS
    }

    public static Tenant user(String name) {
        return new Tenant(Kind.USER, name);
    }

    /**
     * Returns whether this tenant may hold the given amount of a limited resource. Administrators may use the whole
     * limit. Other tenants must leave an eighth of the limit free. Of the rest, a user may take three quarters of the
     * amount that other tenants do not hold, so the number of users does not have to be configured. This is the dynamic
     * threshold of Choudhury and Hahne (IEEE/ACM Transactions on Networking 6(2), 1998). For example, of 1,024 cursors
     * the first user can create 672, and the second 168.
     *
     * @param amount the total amount that this tenant would hold
     * @param others the amount that all other tenants hold
     */
    public boolean mayHold(long amount, long others, long limit) {
        long reserve = limit / RESERVE_DIVISOR;
        long available = limit - reserve - others;
        return switch (kind) {
            case ADMIN -> amount <= limit - others;
            case USER -> amount <= available - available / HEADROOM_DIVISOR;
            case ANONYMOUS -> amount <= Math.min(available, reserve);
        };
    }
}
