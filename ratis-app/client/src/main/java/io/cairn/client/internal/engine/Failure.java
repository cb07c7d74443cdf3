package io.cairn.client.internal.engine;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.client.NonRetryableException;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Something that went wrong. {@link RetryPolicy} says what it means. */
public record Failure(Origin origin, Throwable cause) {
    /** Bounds the search through the causes of an exception, which can form a cycle. */
    private static final int CAUSES_MAX = 32;

    /** The kinds of commit failure that are attributed to the operations that the handler returned. */
    private static final Set<Kind> REJECTIONS = EnumSet.of(
            Kind.REJECTED,
            Kind.MACHINE_FAILED,
            Kind.WRONG_POSITION,
            Kind.CONFLICT,
            Kind.INVALID_REQUEST,
            Kind.TOO_LARGE,
            Kind.NOT_FOUND,
            Kind.COMPACTED,
            Kind.FUTURE_REVISION,
            Kind.OTHER_HISTORY);

    /** The outages that last until an operator acts. */
    private static final Set<Kind> LASTING_OUTAGES =
            EnumSet.of(Kind.NO_SPACE, Kind.CORRUPT, Kind.FAILED_PRECONDITION, Kind.PERMISSION_DENIED);

    /** Where a failure comes from. */
    public enum Origin {
        /** The handler threw. */
        HANDLER,
        /** The handler threw after it was interrupted at its deadline. */
        DEADLINE,
        /** The handler's operations could not be committed. */
        COMMIT,
        /** The dead letter could not be stored. */
        DEAD_LETTER,
        /** A call of the engine itself failed. */
        CALL
    }

    /** Asks for another attempt after a chosen delay. */
    public static final class RetryLater extends RuntimeException {
        private static final long serialVersionUID = 1L;
        final Duration delay;

        public RetryLater(Duration delay) {
            super("the handler asked for a retry after " + GoDuration.format(delay), null, false, false);
            this.delay = delay;
        }
    }

    static boolean isRejection(Throwable ofCommit) {
        return ofCommit instanceof CairnException known
                && known.applied() == Applied.NO
                && REJECTIONS.contains(known.kind());
    }

    static boolean isLasting(Throwable failure) {
        return failure instanceof CairnException known && LASTING_OUTAGES.contains(known.kind());
    }

    /** Returns whether records were removed before a cursor had passed them. */
    public static boolean isGap(CairnException failure) {
        return failure.kind() == Kind.TRIMMED || failure.kind() == Kind.DELETED;
    }

    /** Finds an outage among the causes too, because a handler may wrap the failure of a call, as {@code Future.get} does. */
    public static Optional<Throwable> outageIn(Throwable thrown) {
        return causes(thrown)
                .takeWhile(cause -> !(cause instanceof NonRetryableException))
                .filter(cause -> isLasting(cause) || cause instanceof CairnException known && known.isTransient())
                .findFirst();
    }

    static boolean isFinal(Throwable thrown) {
        return causes(thrown).anyMatch(NonRetryableException.class::isInstance);
    }

    /** Returns whether a codec has met a well-formed value that newer code has written. */
    public static boolean isNewerValue(Throwable thrown) {
        return causes(thrown).anyMatch(TypeNotPresentException.class::isInstance);
    }

    /** Describes a failure with its causes, in one line. */
    static String describe(Throwable thrown) {
        return causes(thrown).map(Throwable::toString).distinct().collect(Collectors.joining("; caused by "));
    }

    /** Omits the causes of a {@link CairnException}, which are details of the client. */
    private static Stream<Throwable> causes(Throwable thrown) {
        return Stream.iterate(
                        thrown, Objects::nonNull, cause -> cause instanceof CairnException ? null : cause.getCause())
                .limit(CAUSES_MAX);
    }
}
