package io.cairn.store.model;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Records which learners are spares, and which voters they may replace. A spare takes over in two configuration
 * changes: the voter is removed, and then the spare is promoted. The {@link #vacancy} is recorded before the first
 * change, so that any leader can complete the second. Immutable.
 *
 * @param spares the spares, in the order in which they were marked
 * @param maintenance the IDs of the members that no spare may replace
 * @param vacancy the ID of the voter that a spare is replacing, or 0 if there is none
 * @param voters the number of voters before the takeover, or 0 if no takeover is in progress. The takeover restores
 *     this number
 * @param replaced the IDs of the voters that were replaced most recently, oldest first
 */
public record SpareTable(List<Spare> spares, List<Long> maintenance, long vacancy, int voters, List<Long> replaced) {
    public static final SpareTable NONE = new SpareTable(List.of(), List.of(), 0, 0, List.of());

    /**
     * The maximum number of replaced voters that are recorded. A voter that restarts after this many later takeovers
     * learns that it was removed, but not that a spare replaced it.
     */
    private static final int REPLACED_MAX = 16;

    /**
     * A learner that may replace a voter.
     *
     * @param afterMillis how long a voter must be down before this spare replaces it; positive
     */
    public record Spare(long id, long afterMillis) {}

    public SpareTable {
        spares = List.copyOf(spares);
        maintenance = List.copyOf(maintenance);
        replaced = List.copyOf(replaced);
    }

    public Optional<Spare> spare(long id) {
        return spares.stream().filter(spare -> spare.id() == id).findFirst();
    }

    /**
     * Returns the table with a member marked as a spare.
     *
     * @param afterMillis how long a voter must be down before the spare replaces it, or 0 to make the member an
     *     ordinary learner
     */
    public SpareTable withSpare(long id, long afterMillis) {
        List<Spare> next = new ArrayList<>(spares);
        next.removeIf(spare -> spare.id() == id);
        if (afterMillis > 0) {
            next.add(new Spare(id, afterMillis));
        }
        return new SpareTable(next, maintenance, vacancy, voters, replaced);
    }

    public SpareTable withMaintenance(long id, boolean active) {
        List<Long> next = new ArrayList<>(maintenance);
        next.removeIf(marked -> marked == id);
        if (active) {
            next.add(id);
        }
        return new SpareTable(spares, next, vacancy, voters, replaced);
    }

    /**
     * Returns the table with a takeover in progress.
     *
     * @param voter the voter to replace, or 0 to end the takeover
     */
    public SpareTable withVacancy(long voter, Configuration now) {
        return new SpareTable(
                spares, maintenance, voter, voter == 0 ? 0 : now.voterIds().size(), replaced);
    }

    /** Returns the table without the members that have left, and without the spares that have become voters. */
    public SpareTable among(List<Member> members) {
        Set<Long> all = members.stream().map(Member::id).collect(Collectors.toSet());
        Set<Long> learners = members.stream()
                .filter(member -> !member.voter())
                .map(Member::id)
                .collect(Collectors.toSet());
        return new SpareTable(
                spares.stream().filter(spare -> learners.contains(spare.id())).toList(),
                maintenance.stream().filter(all::contains).toList(),
                vacancy,
                voters,
                replaced);
    }

    /**
     * Returns the table after a configuration change, which may advance a takeover. Once the replaced voter has left,
     * the takeover ends when the cluster has as many voters as before. It also ends if no spare is left.
     */
    public SpareTable after(Configuration before, Configuration next) {
        if (vacancy == 0 || next.includes(vacancy)) {
            return this;
        }
        if (before.includes(vacancy)) {
            List<Long> recent = Stream.concat(replaced.stream(), Stream.of(vacancy))
                    .skip(Math.max(0, replaced.size() + 1 - REPLACED_MAX))
                    .toList();
            return new SpareTable(spares, maintenance, vacancy, voters, recent);
        }
        boolean filled = next.isStable() && next.voterIds().size() >= voters;
        return filled || spares.stream().noneMatch(spare -> next.includes(spare.id())) ? withVacancy(0, next) : this;
    }

    public void write(ByteWriter out) {
        out.writeVarint(spares.size());
        spares.forEach(spare -> out.writeFixed64(spare.id()).writeVarint(spare.afterMillis()));
        out.writeVarint(maintenance.size());
        maintenance.forEach(out::writeFixed64);
        out.writeFixed64(vacancy).writeVarint(voters).writeVarint(replaced.size());
        replaced.forEach(out::writeFixed64);
    }

    public static SpareTable read(ByteReader in) {
        return new SpareTable(
                in.readList(() -> new Spare(in.readFixed64(), in.readVarint())),
                in.readList(in::readFixed64),
                in.readFixed64(),
                (int) in.readVarint(),
                in.readList(in::readFixed64));
    }
}
