package io.cairn.server.rpc;

import io.cairn.common.Shard;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.Status.Code;
import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Every error that clients may see, with etcd's code and text. The text is the API: clients recognize an error by it,
 * then use the code to decide whether to retry.
 */
public enum EtcdError {
    EMPTY_KEY(Code.INVALID_ARGUMENT, "key is not provided"),
    KEY_NOT_FOUND(Code.INVALID_ARGUMENT, "key not found"),
    VALUE_PROVIDED(Code.INVALID_ARGUMENT, "value is provided"),
    LEASE_PROVIDED(Code.INVALID_ARGUMENT, "lease is provided"),
    TOO_MANY_OPERATIONS(Code.INVALID_ARGUMENT, "too many operations in txn request"),
    DUPLICATE_KEY(Code.INVALID_ARGUMENT, "duplicate key given in txn request"),
    CLIENT_API_VERSION(Code.INVALID_ARGUMENT, "invalid client api version"),
    INVALID_SORT_OPTION(Code.INVALID_ARGUMENT, "invalid sort option"),
    REQUEST_TOO_LARGE(Code.INVALID_ARGUMENT, "request is too large"),
    /** Not an etcd error: a small request would exceed the {@link io.cairn.store.entry.EntryLimit}. */
    ENTRY_TOO_LARGE(ErrorReason.ENTRY_TOO_LARGE),
    USER_NAME_EMPTY(Code.INVALID_ARGUMENT, "user name is empty"),
    ROLE_NAME_EMPTY(Code.INVALID_ARGUMENT, "role name is empty"),
    PERMISSION_NOT_GIVEN(Code.INVALID_ARGUMENT, "permission not given"),
    INVALID_AUTH_MANAGEMENT(Code.INVALID_ARGUMENT, "invalid auth management"),
    USER_EXISTS(Code.FAILED_PRECONDITION, "user name already exists"),
    USER_NOT_FOUND(Code.FAILED_PRECONDITION, "user name not found"),
    ROLE_EXISTS(Code.FAILED_PRECONDITION, "role name already exists"),
    ROLE_NOT_FOUND(Code.FAILED_PRECONDITION, "role name not found"),
    ROLE_NOT_GRANTED(Code.FAILED_PRECONDITION, "role is not granted to the user"),
    PERMISSION_NOT_GRANTED(Code.FAILED_PRECONDITION, "permission is not granted to the role"),
    AUTH_NOT_ENABLED(Code.FAILED_PRECONDITION, "authentication is not enabled"),
    AUTH_FAILED(Code.INVALID_ARGUMENT, "authentication failed, invalid user ID or password"),
    ROOT_NOT_FOUND(Code.FAILED_PRECONDITION, "root user does not exist"),
    ROOT_WITHOUT_ROLE(Code.FAILED_PRECONDITION, "root user does not have root role"),
    INVALID_TOKEN(Code.UNAUTHENTICATED, "invalid auth token"),
    PERMISSION_DENIED(Code.PERMISSION_DENIED, "permission denied"),
    LEASE_NOT_FOUND(Code.NOT_FOUND, "requested lease not found"),
    LEASE_EXISTS(Code.FAILED_PRECONDITION, "lease already exists"),
    LEASE_TTL_TOO_LARGE(Code.OUT_OF_RANGE, "too large lease TTL"),
    COMPACTED(Code.OUT_OF_RANGE, "mvcc: required revision has been compacted"),
    FUTURE_REVISION(Code.OUT_OF_RANGE, "mvcc: required revision is a future revision"),
    NO_SPACE(Code.RESOURCE_EXHAUSTED, "mvcc: database space exceeded"),
    LEARNER(Code.FAILED_PRECONDITION, "rpc not supported for learner"),
    CORRUPT(Code.DATA_LOSS, "corrupt cluster"),
    MEMBER_URLS_INVALID(Code.INVALID_ARGUMENT, "given member URLs are invalid"),
    MEMBER_ID_EXISTS(Code.FAILED_PRECONDITION, "member ID already exist"),
    PEER_URL_EXISTS(Code.FAILED_PRECONDITION, "Peer URLs already exists"),
    TOO_MANY_LEARNERS(Code.FAILED_PRECONDITION, "too many learner members in cluster"),
    MEMBER_NOT_FOUND(Code.NOT_FOUND, "member not found"),
    NOT_A_LEARNER(Code.FAILED_PRECONDITION, "can only promote a learner member"),
    LEARNER_NOT_IN_SYNC(Code.FAILED_PRECONDITION, "can only promote a learner member which is in sync with leader"),
    /** etcd intends FAILED_PRECONDITION but sends UNKNOWN; Cairn sends what etcd sends. */
    NOT_ENOUGH_STARTED(Code.UNKNOWN, "re-configuration failed due to not enough started members"),
    MEMBER_VOTES(
            "cairn: only a learner can be a spare; add one with `cairn member add --spare`", Code.FAILED_PRECONDITION),
    TAKEOVER_BEGUN("cairn: a takeover by a spare is in progress, and involves this member", Code.FAILED_PRECONDITION),
    UNHEALTHY(Code.UNAVAILABLE, "unhealthy cluster"),
    NOT_LEADER(Code.FAILED_PRECONDITION, "not leader"),
    BAD_TRANSFEREE(Code.FAILED_PRECONDITION, "bad leader transferee"),
    TRANSFER_TIMED_OUT(Code.UNKNOWN, "request timed out, leader transfer took too long"),
    DOWNGRADE_FORMAT(Code.INVALID_ARGUMENT, "wrong downgrade target version format"),
    UNKNOWN_METHOD(Code.UNKNOWN, "unknown method"),
    DOWNGRADE_TARGET(Code.INVALID_ARGUMENT, "invalid downgrade target version"),
    /**
     * etcd intends RESOURCE_EXHAUSTED but sends UNKNOWN, and so does Cairn: clients treat RESOURCE_EXHAUSTED as a full
     * disk and give up, whereas this error is transient.
     */
    TOO_MANY_REQUESTS(Code.UNKNOWN, "too many requests"),
    NO_LEADER(Code.UNAVAILABLE, "no leader"),
    LEADER_CHANGED(Code.UNAVAILABLE, "leader changed"),
    /**
     * The peer is stopping. etcd's clients would pass etcd's own text, "server stopped", on to the application. They
     * take this text to mean that the write was never sent, so they try another endpoint.
     */
    STOPPED("there is no connection available", Code.UNAVAILABLE),
    TIMED_OUT(Code.UNAVAILABLE, "request timed out"),
    /**
     * A write timed out before it was sent. Clients may retry it, so never return this error for a write that may be in
     * the Raft log.
     */
    NOT_SENT("context deadline exceeded", Code.DEADLINE_EXCEEDED),
    OUTCOME_LOST(Code.UNAVAILABLE, "request timed out, possibly due to previous leader failure"),
    NOT_READY(Code.UNAVAILABLE, "request timed out, waiting for the applied index took too long"),
    NOT_FINALIZED(
            "cairn: this needs a higher cluster version; upgrade all members, then run `cairn upgrade finalize`",
            Code.FAILED_PRECONDITION),
    LOG_NAME(
            "cairn: the name of a log or a cursor must have 1 to " + LogInfo.NAME_BYTES_MAX
                    + " bytes and no control characters",
            Code.INVALID_ARGUMENT),
    NO_RECORDS("cairn: an append needs at least one record", Code.INVALID_ARGUMENT),
    NEGATIVE("cairn: a position, limit or duration must not be negative", Code.INVALID_ARGUMENT),
    PREFIX_POSITION("cairn: a prefix has no positions; start after a sequence number", Code.INVALID_ARGUMENT),
    SHARD(
            "cairn: only a prefix has shards, at most " + Shard.COUNT_MAX + ", and their indexes begin at 0",
            Code.INVALID_ARGUMENT),
    NO_STEP("cairn: the claim of a cursor has no step", Code.INVALID_ARGUMENT),
    DUPLICATE_SUBSCRIBER("cairn: the call already has a subscriber with this id", Code.INVALID_ARGUMENT),
    TOO_MANY_SUBSCRIBERS(
            "cairn: this peer has reached its limit of subscribers; subscribe to a prefix instead",
            Code.RESOURCE_EXHAUSTED),

    NO_STATE_MACHINE("cairn: the cluster has no state machine", Code.FAILED_PRECONDITION),
    MACHINE_SUSPENDED(
            "cairn: the state machine is suspended, and this request needs it or data that it wrote; see `cairn"
                    + " machine status`",
            Code.FAILED_PRECONDITION),
    MACHINE_CHANGED(
            "cairn: a concurrent request has changed the state machine; see `cairn machine status`",
            Code.FAILED_PRECONDITION),
    IDEMPOTENCY_KEY(
            "cairn: an idempotency key must have at most 128 bytes, and a command in a transaction cannot have one",
            Code.INVALID_ARGUMENT),
    ALREADY_APPLIED(ErrorReason.ALREADY_APPLIED),
    COMMAND_COUNT("cairn: a request must have 1 to 256 commands", Code.INVALID_ARGUMENT),
    NO_DRY_RUN("cairn: the leader runs an older version, which cannot plan a membership change", Code.UNIMPLEMENTED),
    /** Not an etcd error: the command failed identically on every peer and was rolled back. */
    INTERNAL(Code.UNKNOWN, "internal error, the request changed nothing; see the log of the server");

    /**
     * Signals to Cairn's own client that a write was never sent. The text of {@link #NOT_SENT} cannot do so, because
     * etcd uses the same text for writes that may be applied.
     */
    private static final Metadata.Key<String> NOT_SENT_TRAILER =
            Metadata.Key.of("cairn-not-sent", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Carries details of an error in UTF-8. They cannot be part of the error text, because etcd's clients recognize an
     * error by its exact text.
     */
    private static final Metadata.Key<byte[]> DETAIL_TRAILER =
            Metadata.Key.of("cairn-detail-bin", Metadata.BINARY_BYTE_MARSHALLER);

    /**
     * The length at which a detail is truncated. A detail quotes names that users chose, and gRPC's clients accept only
     * 8 KiB of trailers.
     */
    private static final int DETAIL_CHARS_MAX = 1000;

    @SuppressWarnings("ImmutableEnumChecker") // A Status without a cause is immutable.
    private final Status status;

    private final String text;
    private final @Nullable ErrorReason reason;

    EtcdError(Code code, String text) {
        this("etcdserver: " + text, code);
    }

    EtcdError(String text, Code code) {
        this(code.toStatus().withDescription(text), null);
    }

    EtcdError(ErrorReason reason) {
        this(reason.exception("").getStatus(), reason);
    }

    EtcdError(Status status, @Nullable ErrorReason reason) {
        this.status = status;
        this.text = String.valueOf(status.getDescription());
        this.reason = reason;
    }

    /** Returns the message that clients see. */
    public String text() {
        return text;
    }

    public Status status() {
        return status;
    }

    public StatusRuntimeException exception() {
        return exception("");
    }

    StatusRuntimeException exception(String detail) {
        if (reason != null) {
            return reason.exception("");
        }
        Metadata trailers = new Metadata();
        if (!detail.isEmpty()) {
            trailers.put(
                    DETAIL_TRAILER,
                    detail.substring(0, Math.min(detail.length(), DETAIL_CHARS_MAX))
                            .getBytes(StandardCharsets.UTF_8));
        }
        if (this == NOT_SENT) {
            trailers.put(NOT_SENT_TRAILER, "true");
        }
        return status.asRuntimeException(trailers);
    }

    public static EtcdError of(Outcome.Reason reason) {
        return switch (reason) {
            case KEY_NOT_FOUND -> KEY_NOT_FOUND;
            case LEASE_NOT_FOUND -> LEASE_NOT_FOUND;
            case LEASE_EXISTS -> LEASE_EXISTS;
            // Only the leader's own proposals are rejected this way; no client waits for them.
            case OLD_TERM -> LEADER_CHANGED;
            case COMPACTED -> COMPACTED;
            case FUTURE_REVISION -> FUTURE_REVISION;
            case NO_SPACE -> NO_SPACE;
            case CORRUPT -> CORRUPT;
            case MEMBER_ID_EXISTS -> MEMBER_ID_EXISTS;
            case PEER_URL_EXISTS -> PEER_URL_EXISTS;
            case TOO_MANY_LEARNERS -> TOO_MANY_LEARNERS;
            case MEMBER_NOT_FOUND -> MEMBER_NOT_FOUND;
            case USER_EXISTS -> USER_EXISTS;
            case USER_NOT_FOUND -> USER_NOT_FOUND;
            case ROLE_EXISTS -> ROLE_EXISTS;
            case ROLE_NOT_FOUND -> ROLE_NOT_FOUND;
            case ROLE_NOT_GRANTED -> ROLE_NOT_GRANTED;
            case PERMISSION_NOT_GRANTED -> PERMISSION_NOT_GRANTED;
            case ROOT_NOT_FOUND -> ROOT_NOT_FOUND;
            case ROOT_WITHOUT_ROLE -> ROOT_WITHOUT_ROLE;
            case ROOT_NEEDED -> INVALID_AUTH_MANAGEMENT;
            case NO_USER -> USER_NAME_EMPTY;
            case LOGGED_OUT -> INVALID_TOKEN;
            case PERMISSION_DENIED -> PERMISSION_DENIED;
            case TOO_LARGE -> ENTRY_TOO_LARGE;
            case NO_STATE_MACHINE -> NO_STATE_MACHINE;
            case MACHINE_SUSPENDED -> MACHINE_SUSPENDED;
            case MACHINE_CHANGED -> MACHINE_CHANGED;
            case ENTRY_FULL -> TOO_MANY_REQUESTS;
            case MEMBER_VOTES -> MEMBER_VOTES;
            case TAKEOVER_CONFLICT -> TAKEOVER_BEGUN;
            case INTERNAL, MEMBER_JOINED -> INTERNAL;
        };
    }

    public static EtcdError of(MemberChangeException.Reason reason) {
        return switch (reason) {
            case ID_EXISTS -> MEMBER_ID_EXISTS;
            case URL_EXISTS -> PEER_URL_EXISTS;
            case TOO_MANY_LEARNERS -> TOO_MANY_LEARNERS;
            case NOT_FOUND -> MEMBER_NOT_FOUND;
            case NOT_A_LEARNER -> NOT_A_LEARNER;
            case NOT_IN_SYNC -> LEARNER_NOT_IN_SYNC;
            case NOT_ENOUGH_STARTED -> NOT_ENOUGH_STARTED;
            case UNHEALTHY -> UNHEALTHY;
            case BAD_TRANSFEREE -> BAD_TRANSFEREE;
            case NO_DRY_RUN -> NO_DRY_RUN;
        };
    }

    /** Returns the error etcd would return in the same situation. */
    public static EtcdError of(UnavailableException.Reason reason) {
        return switch (reason) {
            case NO_LEADER -> NO_LEADER;
            case NOT_SENT -> NOT_SENT;
            case TIMED_OUT -> TIMED_OUT;
            case LEADER_CHANGED -> LEADER_CHANGED;
            case TOO_MANY_REQUESTS -> TOO_MANY_REQUESTS;
            case STOPPED -> STOPPED;
            case NO_SPACE -> NO_SPACE;
            case TOO_LARGE -> REQUEST_TOO_LARGE;
            case OUTCOME_LOST -> OUTCOME_LOST;
            case NOT_READY -> NOT_READY;
            case NOT_FINALIZED -> NOT_FINALIZED;
        };
    }
}
