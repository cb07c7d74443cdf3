package io.cairn.server.rpc;

import io.cairn.api.error.ApiError;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.model.Outcome;

/** Chooses the error that clients see for each reason why the store or the consensus layer rejects a request. */
public final class ApiErrors {
    private ApiErrors() {}

    public static ApiError of(Outcome.Reason reason) {
        return switch (reason) {
            case KEY_NOT_FOUND -> ApiError.KEY_NOT_FOUND;
            case LEASE_NOT_FOUND -> ApiError.LEASE_NOT_FOUND;
            case LEASE_EXISTS -> ApiError.LEASE_EXISTS;
            // Only the leader's own proposals are rejected this way; no client waits for them.
            case OLD_TERM -> ApiError.LEADER_CHANGED;
            case COMPACTED -> ApiError.COMPACTED;
            case FUTURE_REVISION -> ApiError.FUTURE_REVISION;
            case NO_SPACE -> ApiError.NO_SPACE;
            case CORRUPT -> ApiError.CORRUPT;
            case MEMBER_ID_EXISTS -> ApiError.MEMBER_ID_EXISTS;
            case PEER_URL_EXISTS -> ApiError.PEER_URL_EXISTS;
            case TOO_MANY_LEARNERS -> ApiError.TOO_MANY_LEARNERS;
            case MEMBER_NOT_FOUND -> ApiError.MEMBER_NOT_FOUND;
            case USER_EXISTS -> ApiError.USER_EXISTS;
            case USER_NOT_FOUND -> ApiError.USER_NOT_FOUND;
            case ROLE_EXISTS -> ApiError.ROLE_EXISTS;
            case ROLE_NOT_FOUND -> ApiError.ROLE_NOT_FOUND;
            case ROLE_NOT_GRANTED -> ApiError.ROLE_NOT_GRANTED;
            case PERMISSION_NOT_GRANTED -> ApiError.PERMISSION_NOT_GRANTED;
            case ROOT_NOT_FOUND -> ApiError.ROOT_NOT_FOUND;
            case ROOT_WITHOUT_ROLE -> ApiError.ROOT_WITHOUT_ROLE;
            case ROOT_NEEDED -> ApiError.INVALID_AUTH_MANAGEMENT;
            case NO_USER -> ApiError.USER_NAME_EMPTY;
            case LOGGED_OUT -> ApiError.INVALID_TOKEN;
            case PERMISSION_DENIED -> ApiError.PERMISSION_DENIED;
            case TOO_LARGE -> ApiError.ENTRY_TOO_LARGE;
            case NO_STATE_MACHINE -> ApiError.NO_STATE_MACHINE;
            case MACHINE_SUSPENDED -> ApiError.MACHINE_SUSPENDED;
            case MACHINE_CHANGED -> ApiError.MACHINE_CHANGED;
            case ENTRY_FULL -> ApiError.TOO_MANY_REQUESTS;
            case MEMBER_VOTES -> ApiError.MEMBER_VOTES;
            case TAKEOVER_CONFLICT -> ApiError.TAKEOVER_BEGUN;
            case INTERNAL, MEMBER_JOINED -> ApiError.INTERNAL;
        };
    }

    public static ApiError of(MemberChangeException.Reason reason) {
        return switch (reason) {
            case ID_EXISTS -> ApiError.MEMBER_ID_EXISTS;
            case URL_EXISTS -> ApiError.PEER_URL_EXISTS;
            case TOO_MANY_LEARNERS -> ApiError.TOO_MANY_LEARNERS;
            case NOT_FOUND -> ApiError.MEMBER_NOT_FOUND;
            case NOT_A_LEARNER -> ApiError.NOT_A_LEARNER;
            case NOT_IN_SYNC -> ApiError.LEARNER_NOT_IN_SYNC;
            case NOT_ENOUGH_STARTED -> ApiError.NOT_ENOUGH_STARTED;
            case UNHEALTHY -> ApiError.UNHEALTHY;
            case BAD_TRANSFEREE -> ApiError.BAD_TRANSFEREE;
        };
    }

    /** Returns the error etcd would return in the same situation. */
    public static ApiError of(UnavailableException.Reason reason) {
        return switch (reason) {
            case NO_LEADER -> ApiError.NO_LEADER;
            case NOT_SENT -> ApiError.NOT_SENT;
            case TIMED_OUT -> ApiError.TIMED_OUT;
            case LEADER_CHANGED -> ApiError.LEADER_CHANGED;
            case TOO_MANY_REQUESTS -> ApiError.TOO_MANY_REQUESTS;
            case STOPPED -> ApiError.STOPPED;
            case NO_SPACE -> ApiError.NO_SPACE;
            case TOO_LARGE -> ApiError.REQUEST_TOO_LARGE;
            case OUTCOME_LOST -> ApiError.OUTCOME_LOST;
            case NOT_READY -> ApiError.NOT_READY;
            case NOT_FINALIZED -> ApiError.NOT_FINALIZED;
        };
    }
}
