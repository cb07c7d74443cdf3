package io.cairn.server.machine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.Keys;
import io.cairn.store.View;
import io.cairn.store.machine.ReadBudget;
import io.cairn.store.model.FaultException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One query's access to the keys, which another thread can revoke at any time. The view is in use only inside the
 * methods here, never while the state machine's code runs, so a query that never returns keeps nothing open.
 */
public final class QueryKeys implements Keys {
    /**
     * The number of keys that a scan reads ahead at first. It is small, because many scans need only the first keys.
     */
    private static final int FIRST_PAGE_KEYS = 8;

    private static final int PAGE_KEYS_MAX = 1024;
    private static final int PAGE_BYTES_MAX = 256 << 10;

    private final View view;
    private final ReadBudget budget;
    private final String user;
    private int readers;
    private boolean revoked;
    private volatile @Nullable FaultException fault;

    /** Takes ownership of the view. */
    public QueryKeys(View view, ReadBudget budget, String user) {
        this.user = user;
        this.budget = budget;
        this.view = view;
    }

    @Override
    public @Nullable Bytes get(Bytes key) {
        return budget.charge(key, read(open -> open.machineKeys().get(key)));
    }

    @Override
    public void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        scan(range, visitor, Direction.ASCENDING);
    }

    @Override
    public void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        scan(range, visitor, Direction.DESCENDING);
    }

    @Override
    public String user() {
        return user;
    }

    @Override
    public boolean hasRole(String role) {
        return !user.isEmpty() && read(open -> open.auth().hasRole(user, role));
    }

    private enum Direction {
        ASCENDING,
        DESCENDING
    }

    private void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor, Direction direction) {
        KeyRange rest = range;
        for (int keys = FIRST_PAGE_KEYS; ; keys = Math.min(2 * keys, PAGE_KEYS_MAX)) {
            Page page = page(rest, keys, direction);
            for (Map.Entry<Bytes, Bytes> entry : page.entries) {
                budget.charge(entry.getKey(), entry.getValue());
                if (!visitor.test(entry.getKey(), entry.getValue())) {
                    return;
                }
            }
            if (!page.isFull()) {
                return;
            }
            Bytes last = page.entries.getLast().getKey();
            rest = direction == Direction.ASCENDING
                    ? new KeyRange(last.next(), range.end())
                    : new KeyRange(range.start(), last);
        }
    }

    private Page page(KeyRange range, int keys, Direction direction) {
        return read(open -> {
            Page page = new Page(keys);
            switch (direction) {
                case ASCENDING -> open.machineKeys().scan(range, page::add);
                case DESCENDING -> open.machineKeys().scanBackward(range, page::add);
            }
            return page;
        });
    }

    /** Keeps the view open during a step, which must not run the state machine's code. */
    <T extends @Nullable Object> T read(Function<View, T> step) {
        enter();
        try {
            return step.apply(view);
        } catch (FaultException failure) {
            fault = failure;
            throw failure;
        } finally {
            leave();
        }
    }

    private synchronized void enter() {
        if (revoked) {
            throw new IllegalStateException("the query has returned or timed out");
        }
        readers++;
    }

    private synchronized void leave() {
        if (--readers == 0 && revoked) {
            view.close();
        }
    }

    /** Closes the view, as soon as the read in progress has ended. Does not block. */
    public synchronized void revoke() {
        revoked = true;
        if (readers == 0) {
            view.close();
        }
    }

    /** See {@link ReadBudget#check}. */
    void checkBudget() {
        budget.check();
    }

    /** Rethrows any fault of the store, even if the state machine caught or wrapped it. */
    void checkStore() {
        FaultException failure = fault;
        if (failure != null) {
            throw failure;
        }
    }

    private static final class Page {
        private final List<Map.Entry<Bytes, Bytes>> entries = new ArrayList<>();
        private final int keysMax;
        private long bytes;

        Page(int keysMax) {
            this.keysMax = keysMax;
        }

        boolean add(Bytes key, Bytes value) {
            entries.add(Map.entry(key, value));
            bytes += key.length() + value.length();
            return !isFull();
        }

        boolean isFull() {
            return entries.size() == keysMax || bytes >= PAGE_BYTES_MAX;
        }
    }
}
