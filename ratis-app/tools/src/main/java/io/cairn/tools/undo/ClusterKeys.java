package io.cairn.tools.undo;

import io.cairn.client.CairnException;
import io.cairn.client.GetOptions;
import io.cairn.client.KeyRange;
import io.cairn.client.KeyValue;
import io.cairn.client.Kv;
import io.cairn.client.Kv.GetResult;
import io.cairn.tools.Retry;
import io.cairn.tools.ToolException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a range at one revision of the cluster. Most keys of a comparison are unchanged, so values are read on
 * demand.
 */
final class ClusterKeys implements SortedKeys {
    /** The page size for keys. It is large because etcd counts the whole rest of the range for each page. */
    private static final int KEYS_PER_PAGE = 5000;
    /** The page size for values. It is small because a value can be several megabytes. */
    private static final int VALUES_PER_PAGE = 100;

    private final Kv kv;
    private final Retry retry;
    private final GetOptions atRevision;
    private final long revision;
    private @Nullable KeyRange unread;
    private List<KeyValue> keys = List.of();
    private int next;
    /** The elements of {@link #keys} from the index {@link #valuesFrom} on, with their values. */
    private List<KeyValue> values = List.of();

    private int valuesFrom;

    /** @param revision the revision to read at, which must not be in the future */
    ClusterKeys(Kv kv, Retry retry, KeyRange range, long revision) {
        this.kv = kv;
        this.retry = retry;
        this.atRevision = GetOptions.DEFAULTS.revision(revision);
        this.revision = revision;
        this.unread = range;
    }

    @Override
    public @Nullable KeyValue peek() throws InterruptedException {
        if (next == keys.size() && unread != null) {
            GetResult page = read(unread, atRevision.keysOnly().limit(KEYS_PER_PAGE));
            keys = page.kvs();
            unread = page.more()
                    ? KeyRange.between(keys.get(keys.size() - 1).key().next(), unread.end())
                    : null;
            next = 0;
            values = List.of();
            valuesFrom = 0;
        }
        return next < keys.size() ? keys.get(next) : null;
    }

    @Override
    public KeyValue take() throws InterruptedException {
        if (next >= valuesFrom + values.size()) {
            KeyValue last = keys.get(Math.min(keys.size(), next + VALUES_PER_PAGE) - 1);
            values = read(KeyRange.between(keys.get(next).key(), last.key().next()), atRevision)
                    .kvs();
            valuesFrom = next;
        }
        return values.get(next++ - valuesFrom);
    }

    @Override
    public void skip() {
        next++;
    }

    private GetResult read(KeyRange range, GetOptions options) throws InterruptedException {
        try {
            return retry.untilResponse(() -> kv.range(range, options));
        } catch (CairnException e) {
            if (e.kind() == CairnException.Kind.COMPACTED) {
                throw new ToolException("revision " + revision + " is compacted");
            }
            throw e;
        }
    }
}
