package io.cairn.client.admin;

import io.cairn.api.admin.DescribeCheckResponse;
import io.cairn.api.admin.MemberCheck;
import java.util.List;
import java.util.OptionalInt;

/**
 * The progress or the result of a check in which every member reads all of its data, and hashes it after the same entry.
 *
 * @param index the index of that entry; 0 if there has been no check
 * @param ended whether every member has reported, or none has worked on the check for a while
 * @param complete whether every member has read all of its data, and all hashes are equal
 */
public record FullCheck(long index, boolean ended, boolean complete, List<MemberResult> members) {
    public FullCheck {
        members = List.copyOf(members);
    }

    /** Where a member stands in a check. */
    public enum Result {
        /** It has not reported, and is not working on the check. */
        ABSENT,
        /** It is reading its data. */
        WORKING,
        /** A majority of the voters has its hash. */
        CONFIRMED,
        /** No hash differs from its own, but too few members have reported. */
        UNCONFIRMED,
        /** A majority of the voters has another hash. */
        OUTVOTED,
        /** Hashes differ, and none has a majority. */
        DISPUTED,
        /** Its store has a block that cannot be read. */
        DAMAGED
    }

    /**
     * One member's part.
     *
     * @param name empty until the member has published it
     * @param hash CRC-32C of its state; empty unless it has reported one
     * @param readBytes so far, while it is working
     * @param note what it is doing, why it is absent, or what it found; may be empty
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
