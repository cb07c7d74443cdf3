package io.cairn.store.command;

import io.cairn.store.command.BatchCodec.UnknownCommandException;
import io.cairn.store.model.ByteReader;

/** The type tags and flags of commands in the Raft log. Never reuse a number. */
final class Tag {
    static final int PUT = 1;
    static final int DELETE_RANGE = 2;
    static final int RANGE = 3;
    static final int TXN = 4;
    static final int COMPACT = 5;
    static final int PUBLISH_MEMBER = 6;
    static final int LEASE_GRANT = 7;
    static final int LEASE_REVOKE = 8;
    static final int LEASE_EXPIRE = 9;
    static final int AUTOMATIC_COMPACT = 10;
    static final int USER_COMMAND = 11;
    static final int MACHINE_COMMAND = 12;
    static final int MACHINE_COMMAND_WITHOUT_PUTS = 13;
    static final int PUBLISH_ENTRY_LIMIT = 14;
    static final int OPEN_SESSION = 50;
    static final int SESSION_WRITE = 51;
    static final int PIPELINED_SESSION_WRITE = 52;

    static final int UPGRADE = 60;
    static final int TICK = 61;
    static final int APPEND = 62;
    static final int TRIM = 63;
    static final int RETAIN = 64;
    static final int SUBMIT = 65;
    static final int SUBMIT_WITH_KEY = 66;
    static final int SUBMIT_ALL = 67;
    static final int RELEASE_HOLD = 68;
    static final int RETAIN_IDEMPOTENCY_KEYS = 69;

    static final int DELETE_LOG = 80;
    static final int ACQUIRE_CURSOR = 81;
    static final int RESET_CURSOR = 82;
    static final int MOVE_CURSOR = 83;
    static final int DELETE_CURSOR = 84;
    static final int CLAIM_CURSOR = 85;
    static final int MOVE_CURSOR_PAST_DEAD_LETTER = 86;
    static final int LEASE_GRANT_FOR_CURSORS = 87;

    static final int STORE_CODE = 70;
    static final int ACTIVATE_CODE = 71;
    static final int SUSPEND = 72;
    static final int CHOOSE_COPY = 73;
    static final int RESUME = 74;
    static final int RETRY_TIMERS = 75;
    static final int DISCARD_TIMERS = 76;

    static final int ADD_MEMBER = 30;
    static final int CLAIM_MEMBER = 31;
    static final int REMOVE_MEMBER = 32;
    static final int UPDATE_MEMBER = 33;
    static final int SET_ALARM = 34;
    static final int RECORD_BACKUP = 35;

    static final int BEGIN_CHECK = 37;
    static final int REPORT_CHECK = 38;

    static final int SET_SPARE = 90;
    static final int SET_MAINTENANCE = 91;
    static final int SET_VACANCY = 92;

    static final int ADD_USER = 20;
    static final int DELETE_USER = 21;
    static final int CHANGE_PASSWORD = 22;
    static final int GRANT_ROLE = 23;
    static final int REVOKE_ROLE = 24;
    static final int ADD_ROLE = 25;
    static final int DELETE_ROLE = 26;
    static final int GRANT_PERMISSION = 27;
    static final int REVOKE_PERMISSION = 28;
    static final int ENABLE_AUTH = 40;
    static final int DISABLE_AUTH = 41;

    // The forms of a key range.
    static final int SINGLE_KEY = 0;
    static final int HALF_OPEN = 1;
    static final int OPEN_END = 2;

    // The flags of a put. A delete has only the first.
    static final int PREV_KV = 1;
    static final int IGNORE_VALUE = 1 << 1;
    static final int IGNORE_LEASE = 1 << 2;

    // The flags of a range read.
    static final int KEYS_ONLY = 1;
    static final int COUNT_ONLY = 1 << 1;

    // The flags of a member that is added.
    static final int LEARNER = 1;
    static final int NAMED = 2;

    // The flags of an alarm, a maintenance mark and an activation of code.
    static final int ACTIVE = 1;
    static final int AUTOMATIC = 1 << 1;

    // The flag of a user that is added.
    static final int NO_PASSWORD = 1;

    private Tag() {}

    static int readFlags(ByteReader in, int known) throws UnknownCommandException {
        int flags = in.readByte();
        if ((flags & ~known) != 0) {
            throw new UnknownCommandException("unknown flags " + Integer.toHexString(flags));
        }
        return flags;
    }

    static <E extends Enum<E>> E readConstant(ByteReader in, E[] constants, String what)
            throws UnknownCommandException {
        int code = in.readByte();
        if (code >= constants.length) {
            throw new UnknownCommandException("unknown " + what + " " + code);
        }
        return constants[code];
    }
}
