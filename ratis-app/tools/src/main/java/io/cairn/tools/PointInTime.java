package io.cairn.tools;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.common.GoDuration;
import io.cairn.store.model.LogInfo;
import java.time.Clock;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A point in the past, given by a user as a revision, a time, or a log's position. Command-line options may have this
 * type. {@link Object#toString} returns text that parses to the same revision or instant, at any later time and in any
 * zone.
 */
public sealed interface PointInTime {
    /** The accepted forms of a point in time, for the help text of an option. */
    String FORMS = "a revision, a time (14:05, 2026-12-24 or 2026-12-24T14:05:30) with an optional zone (Z or +01:00),"
            + " or a relative time (-10m)";

    /** The accepted forms for an option that reads backups. */
    String FORMS_OF_BACKUPS = "index:N (a Raft log entry), LOG@POSITION, " + FORMS;

    /**
     * Returns the revision that corresponds to this point in time in a cluster.
     *
     * @param listener is told which revision a time resolved to
     * @throws ToolException if the cluster cannot resolve the time to a revision
     */
    long revisionIn(CairnClient client, ToolListener listener);

    /** @param revision the revision, at least 1 */
    record Revision(long revision) implements PointInTime {
        @Override
        public long revisionIn(CairnClient client, ToolListener listener) {
            return revision;
        }

        @Override
        public String toString() {
            return Long.toString(revision);
        }
    }

    /** The point in time immediately after a record was appended. Only a replay can find its revision. */
    record Position(String log, long position) implements PointInTime {
        private static final Pattern FORM = Pattern.compile("(.+)@([1-9]\\d{0,17})");

        @Override
        public long revisionIn(CairnClient client, ToolListener listener) {
            throw ToolException.badArguments("LOG@POSITION works only with backups; specify a revision or a time");
        }

        @Override
        public String toString() {
            return log + "@" + position;
        }
    }

    /** The point in time immediately after an entry of the Raft log. Only a replay can find its revision. */
    record Index(long index) implements PointInTime {
        private static final Pattern FORM = Pattern.compile("(?i)index: ?([1-9]\\d{0,17})");

        @Override
        public long revisionIn(CairnClient client, ToolListener listener) {
            throw ToolException.badArguments("index:N works only with backups; specify a revision or a time");
        }

        @Override
        public String toString() {
            return "index:" + index;
        }
    }

    /** Returns whether only a replay of the archive can find this point. */
    default boolean needsReplay() {
        return this instanceof Position || this instanceof Index;
    }

    /**
     * A time that is not in the future.
     *
     * @param assumedZone the zone that was assumed because the user named none; if it is present, a command must print
     *     {@link #describe}
     */
    record Time(Instant instant, Optional<ZoneId> assumedZone) implements PointInTime {
        private static final Pattern AGO = Pattern.compile("-(\\d.*)|(\\d.*) ago");
        private static final Pattern CLOCK = Pattern.compile(
                "(\\d{4}-\\d\\d-\\d\\d)?(?:(?:^|[T ])(\\d?\\d:\\d\\d(?::[\\d.]+)?))? ?(Z|UTC|GMT|[+-][\\d:]+)?");

        @Override
        public long revisionIn(CairnClient client, ToolListener listener) {
            try {
                long revision = client.kv().revisionAt(instant);
                listener.info(describe() + " is revision " + revision);
                return revision;
            } catch (CairnException e) {
                throw new ToolException(
                        "cannot look up " + describe() + ": "
                                + (e.kind() == CairnException.Kind.UNIMPLEMENTED
                                        ? "etcd records no times; name a revision instead"
                                        : e.getMessage()),
                        e);
            }
        }

        /** Describes the time, for example {@code 2026-12-24T14:05:00+01:00 (assuming the zone Europe/Berlin)}. */
        public String describe() {
            return assumedZone
                    .map(zone -> DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(instant.atZone(zone))
                            + " (assuming the zone " + zone + ")")
                    .orElseGet(instant::toString);
        }

        @Override
        public String toString() {
            return instant.toString();
        }

        private static Time parse(String text, Clock clock, String forms) {
            Matcher ago = AGO.matcher(text);
            if (ago.matches()) {
                Duration since = GoDuration.parse(ago.group(ago.group(1) == null ? 2 : 1));
                return new Time(clock.instant().minus(since).truncatedTo(ChronoUnit.SECONDS), Optional.empty());
            }
            Matcher parts = CLOCK.matcher(text.toUpperCase(Locale.ROOT));
            if (!parts.matches() || (parts.group(1) == null && parts.group(2) == null)) {
                throw new IllegalArgumentException("\"" + text + "\" is not a point in time; use " + forms);
            }
            if (parts.group(2) == null
                    && parts.group(3) != null
                    && parts.group(3).startsWith("-")) {
                throw new IllegalArgumentException(
                        "\"" + text + "\" ends with a time or a zone; put a T before a time of day");
            }
            ZoneId zone = parts.group(3) == null ? clock.getZone() : ZoneId.of(parts.group(3));
            LocalDate date =
                    parts.group(1) == null ? LocalDate.now(clock.withZone(zone)) : LocalDate.parse(parts.group(1));
            LocalTime time = parts.group(2) == null
                    ? LocalTime.MIDNIGHT
                    : LocalTime.parse(parts.group(2).replaceFirst("^\\d:", "0$0"));
            return new Time(
                    onlyInstant(date.atTime(time), zone),
                    parts.group(3) == null ? Optional.of(zone) : Optional.empty());
        }

        /** Converts a local time to an instant. Rejects times that a daylight saving change skips or repeats. */
        private static Instant onlyInstant(LocalDateTime local, ZoneId zone) {
            List<OffsetDateTime> meanings = zone.getRules().getValidOffsets(local).stream()
                    .map(local::atOffset)
                    .toList();
            if (meanings.isEmpty()) {
                throw new IllegalArgumentException(local + " does not exist in " + zone + ": the clocks skipped it");
            }
            if (meanings.size() > 1) {
                throw new IllegalArgumentException(
                        local + " occurs twice in " + zone + "; use " + meanings.get(0) + " or " + meanings.get(1));
            }
            return meanings.get(0).toInstant();
        }
    }

    /**
     * Parses a time like {@link #parse}, but it may be in the future.
     *
     * @param forms what the error message advises if the text is no time at all
     * @throws IllegalArgumentException with a line for the user, if the text is malformed or ambiguous
     */
    static Time parseAnyTime(String text, Clock clock, String forms) {
        try {
            return Time.parse(text, clock, forms);
        } catch (DateTimeException | ArithmeticException e) {
            throw new IllegalArgumentException("\"" + text + "\" is not a valid time", e);
        }
    }

    /**
     * Parses one of the {@link #FORMS_OF_BACKUPS}. The date defaults to today, the time to midnight, and the zone to the
     * local zone.
     *
     * @param clock the source of the current time and the local zone
     * @throws IllegalArgumentException with a line for the user, if the text is malformed, ambiguous or in the future
     */
    static PointInTime parse(String text, Clock clock) {
        if (text.matches("0*[1-9]\\d{0,17}")) {
            return new Revision(Long.parseLong(text));
        }
        Matcher entry = Index.FORM.matcher(text);
        if (entry.matches()) {
            return new Index(Long.parseLong(entry.group(1)));
        }
        Matcher position = Position.FORM.matcher(text);
        if (position.matches()) {
            return new Position(LogInfo.checkName(position.group(1)), Long.parseLong(position.group(2)));
        }
        Time time = parseAnyTime(text, clock, FORMS);
        if (time.instant().isAfter(clock.instant())) {
            throw new IllegalArgumentException(time.describe() + " is in the future");
        }
        return time;
    }
}
