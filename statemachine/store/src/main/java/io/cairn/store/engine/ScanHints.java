package io.cairn.store.engine;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/**
 * The known gaps and key counts of one snapshot. The hints are exact but incomplete. They only save work, differ
 * between peers, and are not stored. Immutable.
 *
 * @param counts the number of live keys in some ranges
 */
public record ScanHints(Map<Family, Gaps> gaps, Counts counts) {
    public static final ScanHints UNKNOWN = new ScanHints(Map.of(), Counts.NONE);

    /**
     * The families whose gaps are tracked; {@link RowChanges} must report each row that is added to them. The other
     * families gain nothing from gaps. Scans of the history and the records either begin after the deleted rows or read
     * the whole family, and the meta family has hardly any deleted rows.
     */
    static final Set<Family> FAMILIES =
            EnumSet.of(Family.USER_DATA, Family.COMMIT_ORDER, Family.LATEST, Family.INDEX, Family.LEASE);

    static ScanHints of(Family family, KeyRange gap) {
        return new ScanHints(Map.of(family, Gaps.of(gap)), Counts.NONE);
    }

    public static ScanHints of(Counts counts) {
        return new ScanHints(Map.of(), counts);
    }

    Gaps gaps(Family family) {
        return gaps.getOrDefault(family, Gaps.NONE);
    }

    /** Returns these hints together with further hints about the same snapshot. */
    ScanHints with(ScanHints found) {
        Map<Family, Gaps> all = new EnumMap<>(Family.class);
        all.putAll(gaps);
        found.gaps.forEach((family, more) -> all.put(family, gaps(family).with(more)));
        return new ScanHints(all, counts.with(found.counts));
    }

    /**
     * Returns the hints that remain valid after the changes.
     *
     * @param nearby any open snapshot, which is used to estimate which gaps are still worth keeping
     */
    ScanHints after(RowChanges changes, ReadSnapshot nearby) {
        Map<Family, Gaps> rest = new EnumMap<>(Family.class);
        gaps.forEach((family, known) ->
                rest.put(family, known.without(changes.added(family), new GapSearch(nearby, family)::isLong)));
        return new ScanHints(rest, counts.after(changes.added(Family.LATEST), changes.deleted(Family.LATEST)));
    }
}
