package io.cairn.client;

import io.cairn.api.log.EraseRequest;
import io.cairn.api.log.EraseResponse;
import io.cairn.common.NewRecord;
import io.cairn.common.Preview;
import io.cairn.common.TagCondition;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The records with one tag, in a log or in all logs with a prefix. See {@link LogSource#tagged}.
 *
 * <pre>{@code
 * List<LogRecord> deletions = client.logs("file/").tagged("type:Deleted").read(Start.OLDEST).toList();
 * }</pre>
 *
 * <p>A cursor keeps the tag with which it was created, and cannot be acquired for other records. Retention waits for it,
 * and removals stop it, only as far as records with the tag are concerned. A read or a subscriber without a cursor fails
 * like any other if records after its start were removed, even if they lacked the tag.
 */
public final class TaggedLogs extends LogSource {
    TaggedLogs(LogSource source, String tag) {
        super(source.calls, source.text(), source.isPrefix(), NewRecord.checkTag(tag));
    }

    /** Selects what the source does, with or without a tag, and reads it with other calls. */
    TaggedLogs(LogSource source, PageCalls pages) {
        super(source.calls, pages, source.text(), source.isPrefix(), source.tag());
    }

    /**
     * Returns the condition that none of these records follows a sequence number. See {@link Append#onlyIf}.
     *
     * @param sequence a {@link LogRecord#sequence}, or 0 to require that there is no such record
     */
    public TagCondition unchangedAfter(long sequence) {
        return new TagCondition(text(), isPrefix(), tag(), sequence);
    }

    /** Like {@link #unchangedAfter}, with the highest sequence number of the records that were read, or 0 if there are none. */
    public TagCondition unchangedSince(List<LogRecord> read) {
        return unchangedAfter(read.stream().mapToLong(LogRecord::sequence).max().orElse(0));
    }

    /**
     * The numbers of records that {@link #erase} has redacted.
     *
     * @param records those in the logs of this source
     * @param deadLetters their copies in other logs
     * @param delayed those in delayed appends
     */
    @Preview
    public record Erased(long records, long deadLetters, long delayed) {}

    /** Like {@link #erase(Set, Consumer)}, without keeping any tag. */
    @Preview
    public Erased erase() {
        return erase(Set.of(), _ -> {});
    }

    /**
     * {@linkplain Log#redact Redacts} all these records, and the copies that Cairn has made of them: their dead letters in any log,
     * and the records with the tag that wait in delayed appends. A delayed append of which nothing remains is cancelled. The work
     * takes many short writes, so repeat the call if it fails. Needs read and write permission on the logs of this source, and
     * cluster version 10.
     *
     * @param keptTags at most 16 tags that the records keep, so that conditions still count them. One that ends with {@code *} stands
     *     for all tags with that prefix, except the erased one.
     * @param progress receives the numbers so far after each write, on the calling thread
     */
    @Preview
    public Erased erase(Set<String> keptTags, Consumer<Erased> progress) {
        EraseRequest.Builder request = EraseRequest.newBuilder().setTag(tag()).addAllKeepTags(keptTags);
        if (isPrefix()) {
            request.setPrefix(text());
        } else {
            request.setLog(text());
        }
        Erased total = new Erased(0, 0, 0);
        EraseResponse step;
        do {
            step = calls.erase(request.build());
            total = new Erased(
                    total.records + step.getRecords(),
                    total.deadLetters + step.getDeadLetters(),
                    total.delayed + step.getDelayed());
            progress.accept(total);
            request.setAfterLog(step.getAfterLog()).setAfter(step.getAfter());
        } while (step.getMore());
        return total;
    }
}
