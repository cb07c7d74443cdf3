package io.cairn.api.error;

import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The errors that clients act on, over gRPC and HTTP and in an embedded peer. etcd's errors have etcd's code and text,
 * because its clients recognize an error by the text, and then use the code to decide whether to retry.
 */
public enum ApiError {
    EMPTY_KEY(Code.INVALID_ARGUMENT, "etcdserver: key is not provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "etcdserver: key not found"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "etcdserver: lease is provided"),
    TOO_MANY_OPERATIONS(Code.INVALID_ARGUMENT, "etcdserver: too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "etcdserver: duplicate key given in txn request"),
    CLIENT_API_VERSION(Code.INVALID_ARGUMENT, "etcdserver: invalid client api version"),
    INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "etcdserver: invalid sort option"),
    REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "etcdserver: request is too large", Kind.TOO_LARGE, Effect.NONE),
    USER_NAME_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: user name is empty"),
    ROLE_NAME_EMPTY(Code.INVALID_ARGUMENT, "etcdserver: role name is empty"),
    PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "etcdserver: permission not given"),
    INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "etcdserver: invalid auth management"),
    USER_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: user name already exists"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: user name not found"),
    ROLE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: role name already exists"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "etcdserver: permission is not granted to the role"),
    AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "etcdserver: authentication is not enabled"),
    AUTH_FAILED(Code.INVALID_ARGUMENT, "etcdserver: authentication failed, invalid user ID or password"),
    ROOT_NOT_FOUND(Code.FAILED_PRECONDITION, "etcdserver: root user does not exist"),
    ROOT_WITHOUT_ROLE(Code.FAILED_PRECONDITION, "etcdserver: root user does not have root role"),
    INVALID_TOKEN(Code.UNAUTHENTICATED, "etcdserver: invalid auth token"),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, "etcdserver: permission denied"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "etcdserver: requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: lease already exists"),
    LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "etcdserver: too large lease TTL"),
    COMPACTED(Code.OUT_OF_RANGE, "etcdserver: mvcc: required revision has been compacted", Kind.COMPACTED, Effect.NONE),
    FUTURE_REVISION(
            Code.OUT_OF_RANGE,
            "etcdserver: mvcc: required revision is a future revision",
            Kind.FUTURE_REVISION,
            Effect.NONE),
    NO_SPACE(
            Code.RESOURCE_EXHAUSTED,
            "etcdserver: mvcc: database space exceeded",
            Kind.NO_SPACE,
            Effect.NONE_EXCEPT_ON_ETCD),
    LEARNER(Code.FAILED_PRECONDITION, "etcdserver: rpc not supported for learner"),
    CORRUPT(Code.DATA_LOSS, "etcdserver: corrupt cluster", Kind.CORRUPT, Effect.NONE_EXCEPT_ON_ETCD),
    MEMBER_URLS_INVALID(Code.INVALID_ARGUMENT, "etcdserver: given member URLs are invalid"),
    MEMBER_ID_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: member ID already exist"),
    PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "etcdserver: Peer URLs already exists"),
    TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "etcdserver: too many learner members in cluster"),
    MEMBER_NOT_FOUND(Code.NOT_FOUND, "etcdserver: member not found"),
    NOT_A_LEARNER(Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member"),
    LEARNER_NOT_IN_SYNC(
            Code.FAILED_PRECONDITION, "etcdserver: can only promote a learner member which is in sync with leader"),
    /** etcd intends FAILED_PRECONDITION but sends UNKNOWN; Cairn sends what etcd sends. */
    NOT_ENOUGH_STARTED(
            Code.UNKNOWN,
            "etcdserver: re-configuration failed due to not enough started members",
            Kind.FAILED_PRECONDITION,
            Effect.NONE),
    MEMBER_VOTES(
            Code.FAILED_PRECONDITION, "cairn: only a learner can be a spare; add one with `cairn member add --spare`"),
    TAKEOVER_BEGUN(Code.FAILED_PRECONDITION, "cairn: a takeover by a spare is in progress, and involves this member"),
    UNHEALTHY(Code.UNAVAILABLE, "etcdserver: unhealthy cluster", Kind.FAILED_PRECONDITION, Effect.NONE),
    NOT_LEADER(Code.FAILED_PRECONDITION, "etcdserver: not leader"),
    BAD_TRANSFEREE(Code.FAILED_PRECONDITION, "etcdserver: bad leader transferee"),
    TRANSFER_TIMED_OUT(Code.UNKNOWN, "etcdserver: request timed out, leader transfer took too long"),
    DOWNGRADE_FORMAT(Code.INVALID_ARGUMENT, "etcdserver: wrong downgrade target version format"),
    UNKNOWN_METHOD(Code.UNKNOWN, "etcdserver: unknown method"),
    DOWNGRADE_TARGET(Code.INVALID_ARGUMENT, "etcdserver: invalid downgrade target version"),
    /**
     * etcd intends RESOURCE_EXHAUSTED but sends UNKNOWN, and so does Cairn: clients treat RESOURCE_EXHAUSTED as a full
     * disk and give up, whereas this error is transient.
     */
    TOO_MANY_REQUESTS(Code.UNKNOWN, "etcdserver: too many requests", Kind.OVERLOADED, Effect.NONE),
    NO_LEADER(Code.UNAVAILABLE, "etcdserver: no leader", Kind.NO_LEADER, Effect.NONE),
    LEADER_CHANGED(Code.UNAVAILABLE, "etcdserver: leader changed", Kind.NO_LEADER, Effect.UNKNOWN),
    /**
     * The peer is stopping. etcd's clients would pass etcd's own text, "server stopped", on to the application. They
     * take this text to mean that the write was never sent, so they try another endpoint.
     */
    STOPPED(Code.UNAVAILABLE, "there is no connection available", Kind.UNAVAILABLE, Effect.NONE_EXCEPT_ON_ETCD),
    TIMED_OUT(Code.UNAVAILABLE, "etcdserver: request timed out", Kind.TIMEOUT, Effect.UNKNOWN),
    /**
     * A write timed out before it was sent. Clients may retry it, so never return this error for a write that may be in
     * the Raft log.
     */
    NOT_SENT(Code.DEADLINE_EXCEEDED, "context deadline exceeded", Kind.NO_LEADER, Effect.NONE),
    OUTCOME_LOST(
            Code.UNAVAILABLE,
            "etcdserver: request timed out, possibly due to previous leader failure",
            Kind.TIMEOUT,
            Effect.UNKNOWN),
    NOT_READY(
            Code.UNAVAILABLE,
            "etcdserver: request timed out, waiting for the applied index took too long",
            Kind.TIMEOUT,
            Effect.NONE_EXCEPT_ON_ETCD),
    OTHER_CLUSTER(
            Code.UNAVAILABLE,
            "cairn: this peer belongs to another cluster than the one that the client has been using",
            Kind.UNAVAILABLE,
            Effect.NONE),
    NOT_FINALIZED(
            Code.FAILED_PRECONDITION,
            "cairn: this needs a higher cluster version; upgrade all members, then run `cairn upgrade finalize`"),
    LOG_NAME(
            Code.INVALID_ARGUMENT,
            "cairn: the name of a log or a cursor must have 1 to 255 bytes and no control characters"),
    NO_RECORDS(Code.INVALID_ARGUMENT, "cairn: an append needs at least one record"),
    HEADERS_OR_TAGS(
            Code.INVALID_ARGUMENT,
            "cairn: a record can have at most 32 headers with 16 KiB together, and 16 tags; a tag or the name of a header must have 1 to 255 bytes and no control characters, and a name no ="),
    RECORDS_AND_ENTRIES(Code.INVALID_ARGUMENT, "cairn: an append must have either records or entries"),
    CONDITIONS(Code.INVALID_ARGUMENT, "cairn: an append can have at most 16 conditions"),
    DELETES_EMPTY_LOG(Code.INVALID_ARGUMENT, "cairn: only the retention of a prefix can delete empty logs"),
    FOLLOW_BACKWARDS(Code.INVALID_ARGUMENT, "cairn: a subscriber cannot read backwards"),
    CONDITIONAL_DELAY(Code.INVALID_ARGUMENT, "cairn: a delayed append can have neither expectations nor conditions"),
    TOO_LATE(
            Code.INVALID_ARGUMENT,
            "cairn: a delay or timeout can be at most 1,000 years, and a time at most in the year 2969; both are in milliseconds"),
    JOBS(
            Code.INVALID_ARGUMENT,
            "cairn: take at most 256 jobs besides 4096 running ones, settle 1 to 4096 with a known verdict, and name no shard of a queue"),
    NO_DEAD_LETTER(
            Code.INVALID_ARGUMENT,
            "cairn: the verdict DEAD_LETTER needs a transaction that also appends the dead letter of each such job"),
    NEGATIVE(Code.INVALID_ARGUMENT, "cairn: a position, limit or duration must not be negative"),
    PREFIX_POSITION(Code.INVALID_ARGUMENT, "cairn: a prefix has no positions; start after a sequence number"),
    SHARD(Code.INVALID_ARGUMENT, "cairn: only a prefix has shards, at most 64, and their indexes begin at 0"),
    NO_STEP(Code.INVALID_ARGUMENT, "cairn: the claim of a cursor has no step"),
    DUPLICATE_SUBSCRIBER(Code.INVALID_ARGUMENT, "cairn: the call already has a subscriber with this id"),
    TOO_MANY_SUBSCRIBERS(
            Code.RESOURCE_EXHAUSTED,
            "cairn: this peer has reached its limit of subscribers; subscribe to a prefix instead"),

    NO_STATE_MACHINE(Code.FAILED_PRECONDITION, "cairn: the cluster has no state machine"),
    MACHINE_SUSPENDED(
            Code.FAILED_PRECONDITION,
            "cairn: the state machine is suspended, and this request needs it or data that it wrote; see `cairn"
                    + " machine status`"),
    MACHINE_CHANGED(
            Code.FAILED_PRECONDITION,
            "cairn: a concurrent request has changed the state machine; see `cairn machine status`"),
    IDEMPOTENCY_KEY(
            Code.INVALID_ARGUMENT,
            "cairn: an idempotency key must have at most 128 bytes, and a command in a transaction cannot have one"),
    COMMAND_COUNT(Code.INVALID_ARGUMENT, "cairn: a request must have 1 to 256 commands"),
    /** Not an etcd error: the command failed identically on every peer and was rolled back. */
    INTERNAL(
            Code.UNKNOWN,
            "etcdserver: internal error, the request changed nothing; see the log of the server",
            Kind.INTERNAL,
            Effect.NONE),
    /** Only etcd sends this error. */
    CONNECTION_LOST(
            Code.UNAVAILABLE,
            "etcdserver: request timed out, possibly due to connection lost",
            Kind.TIMEOUT,
            Effect.UNKNOWN),

    // The following errors are sent with their name as the reason, and their message continues after the text.
    WRONG_POSITION(Code.FAILED_PRECONDITION, "cairn: wrong position; ", Kind.WRONG_POSITION, Effect.NONE),
    CONFLICT(Code.FAILED_PRECONDITION, "cairn: conflict; ", Kind.CONFLICT, Effect.NONE),
    TRIMMED(Code.OUT_OF_RANGE, "cairn: trimmed; ", Kind.TRIMMED, Effect.NONE),
    DELETED(Code.OUT_OF_RANGE, "cairn: deleted; ", Kind.DELETED, Effect.NONE),
    OTHER_HISTORY(Code.OUT_OF_RANGE, "cairn: other history; ", Kind.OTHER_HISTORY, Effect.NONE),
    FENCED(Code.FAILED_PRECONDITION, "cairn: fenced; ", Kind.FENCED, Effect.NONE),
    REJECTED(Code.FAILED_PRECONDITION, "cairn: rejected: ", Kind.REJECTED, Effect.NONE),
    MACHINE_FAILED(Code.UNKNOWN, "cairn: the state machine failed: ", Kind.MACHINE_FAILED, Effect.NONE),
    SESSION_EXPIRED(Code.ABORTED, "cairn: the session has expired", Kind.RESPONSE_LOST, Effect.NONE),
    ALREADY_APPLIED(
            Code.ALREADY_EXISTS,
            "cairn: the write was applied, but its answer was lost",
            Kind.RESPONSE_LOST,
            Effect.APPLIED),
    ENTRY_TOO_LARGE(
            Code.INVALID_ARGUMENT,
            "etcdserver: request deletes or returns too much for one revision; split it, or raise --memory-limit on all peers",
            Kind.TOO_LARGE,
            Effect.NONE);

    /** The categories that a client reports. Each has the name of a {@code CairnException.Kind}. */
    public enum Kind {
        COMPACTED,
        FUTURE_REVISION,
        TRIMMED,
        WRONG_POSITION,
        DELETED,
        OTHER_HISTORY,
        FENCED,
        INVALID_REQUEST,
        TOO_LARGE,
        NOT_FOUND,
        FAILED_PRECONDITION,
        NO_SPACE,
        CORRUPT,
        PERMISSION_DENIED,
        OVERLOADED,
        NO_LEADER,
        UNAVAILABLE,
        TIMEOUT,
        UNIMPLEMENTED,
        CANCELLED,
        RESPONSE_LOST,
        REJECTED,
        MACHINE_FAILED,
        INTERNAL,
        CONFLICT;

        /** Returns the category of an error that has only its code to tell. */
        public static Kind of(Code code) {
            return switch (code) {
                case INVALID_ARGUMENT -> INVALID_REQUEST;
                case NOT_FOUND -> NOT_FOUND;
                case FAILED_PRECONDITION, OUT_OF_RANGE, ALREADY_EXISTS, ABORTED -> FAILED_PRECONDITION;
                case PERMISSION_DENIED, UNAUTHENTICATED -> PERMISSION_DENIED;
                case RESOURCE_EXHAUSTED -> OVERLOADED;
                case UNAVAILABLE -> UNAVAILABLE;
                case DEADLINE_EXCEEDED -> TIMEOUT;
                case UNIMPLEMENTED -> UNIMPLEMENTED;
                case CANCELLED -> CANCELLED;
                case DATA_LOSS -> CORRUPT;
                case OK, UNKNOWN, INTERNAL -> INTERNAL;
            };
        }
    }

    /** What became of a write that failed with an error. */
    public enum Effect {
        /** It was not applied, and never will be. */
        NONE,

        /** Cairn has not applied it, but etcd sends the same error for writes that it may apply. */
        NONE_EXCEPT_ON_ETCD,

        UNKNOWN,
        APPLIED;

        /** Returns the effect of an error that has only its code to tell. */
        public static Effect of(Code code) {
            return switch (Kind.of(code)) {
                case INVALID_REQUEST, NOT_FOUND, FAILED_PRECONDITION, PERMISSION_DENIED, UNIMPLEMENTED -> NONE;
                default -> UNKNOWN;
            };
        }
    }

    private static final Set<ApiError> WITH_REASON = EnumSet.range(WRONG_POSITION, ENTRY_TOO_LARGE);

    /** {@link #NOT_SENT} is left out, because etcd uses its text for writes that may be applied. */
    private static final Map<String, ApiError> BY_TEXT = Arrays.stream(values())
            .filter(error -> !error.hasReason() && error != NOT_SENT)
            .collect(Collectors.toUnmodifiableMap(ApiError::text, error -> error));

    private final Code code;
    private final String text;
    private final Kind kind;
    private final Effect effect;

    @SuppressWarnings("ImmutableEnumChecker") // A status never changes.
    private final Status status;

    ApiError(Code code, String text) {
        this(code, text, Kind.of(code), Effect.of(code));
    }

    ApiError(Code code, String text, Kind kind, Effect effect) {
        this.code = code;
        this.text = text;
        this.kind = kind;
        this.effect = effect;
        this.status = code.toStatus().withDescription(text);
    }

    /**
     * Recognizes an error that a server has sent.
     *
     * @param reason the reason that came with it, or an empty string
     */
    public static Optional<ApiError> of(String reason, String message) {
        return WITH_REASON.stream()
                .filter(error -> error.name().equals(reason))
                .findFirst()
                .or(() -> Optional.ofNullable(BY_TEXT.get(message)));
    }

    /** Returns whether the error's name is sent with it. */
    public boolean hasReason() {
        return WITH_REASON.contains(this);
    }

    /** Returns the message or, for an error that {@linkplain #hasReason has a reason}, its beginning. */
    public String text() {
        return text;
    }

    public Kind kind() {
        return kind;
    }

    public Effect effect() {
        return effect;
    }

    /** Returns the same instance each time, so that a status can be compared with it. */
    public Status status() {
        return status;
    }

    public StatusRuntimeException exception() {
        return exception("");
    }

    /**
     * Returns the error with an explanation. If the error has a reason, the explanation continues its message. Otherwise the
     * message must stay as it is, and the explanation is sent in a trailer.
     */
    public StatusRuntimeException exception(String explanation) {
        return hasReason()
                ? code.toStatus().withDescription(text + explanation).asRuntimeException(ErrorTrailers.of(this, ""))
                : status().asRuntimeException(ErrorTrailers.of(this, explanation));
    }

    /** Returns an error that has a reason, with a position or a sequence number, which also ends the message. */
    public StatusRuntimeException exception(String explanation, long position) {
        return code.toStatus()
                .withDescription(text + explanation + position)
                .asRuntimeException(ErrorTrailers.of(this, position));
    }
}
