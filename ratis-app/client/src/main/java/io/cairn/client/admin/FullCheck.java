package io.cairn.client.admin;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.MemberCheck;
import java.util.List;
import java.util.OptionalInt;

/**
 * The progress or result of a full data check. In such a check, every member reads all of its data and hashes it as of
 * the same Raft log entry. {@link Maintenance#beginCheck()} starts a check.
 *
 * @param index the index of the Raft log entry, or 0 if there has been no check
 * @param ended whether every member has reported, or no member has worked on the check for a while
 * @param complete whether every member has read all of its data, and all hashes are equal
 * @param members the progress or result of each member
 */
public record FullCheck(long index, boolean ended, boolean complete, List<MemberResult> members) {
    public FullCheck {
        members = List.copyOf(members);
    }

    /** The status of one member in a check. */
    public enum Result {
        /** The member has not reported, and is not working on the check. */
        ABSENT,
        /** The member is reading its data. */
        WORKING,
        /** A majority of the voters has the same hash as the member. */
        CONFIRMED,
        /** No reported hash differs from the member's hash, but too few members have reported. */
        UNCONFIRMED,
        /** The member has diverged from the majority. A majority of the voters agrees on a different hash. */
        OUTVOTED,
        /** Hashes differ, and none has a majority. */
        DISPUTED,
        /** The member's store is corrupt. It has a block that cannot be read. */
        DAMAGED
    }

    /**
     * One member's progress or result.
     *
     * @param name the member's name, which is empty until the member has published it
     * @param hash the CRC-32C of the member's state, which is empty until the member has reported it
     * @param readBytes the number of bytes read so far, while the member is working
     * @param note what the member is doing, why it is absent, or what it found. The note may be empty.
     */
    public record MemberResult(long id, String name, Result result, OptionalInt hash, long readBytes, String note) {
        private static MemberResult of(MemberCheck wire) {
            return new MemberResult(
                    wire.getId(),
                    wire.getName(),
                    wire.getResult() == MemberCheck.Result.UNRECOGNIZED
                            ? Result.ABSENT
                            : Result.valueOf(wire.getResult().name()),
                    wire.hasHash() ? OptionalInt.of(wire.getHash()) : OptionalInt.empty(),
                    wire.getReadBytes(),
                    wire.getNote());
        }
    }

    static FullCheck of(DescribeCheckResponse wire) {
        return new FullCheck(
                wire.getIndex(),
                wire.getEnded(),
                wire.getComplete(),
                wire.getMembersList().stream().map(MemberResult::of).toList());
    }
}
