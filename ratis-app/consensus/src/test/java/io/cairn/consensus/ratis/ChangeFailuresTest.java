package io.cairn.consensus.ratis;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;

import io.cairn.consensus.raft.RefusedException;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletionException;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.protocol.exceptions.ReconfigurationTimeoutException;
import org.junit.jupiter.api.Test;

class ChangeFailuresTest {

    @Test
    void shouldReportARejectionWhenNothingWasAppended() {
        assertInstanceOf(
                RefusedException.class, ChangeFailures.classify(new ReconfigurationInProgressException("another one")));
        assertInstanceOf(
                RefusedException.class,
                ChangeFailures.classify(new CompletionException(new ReconfigurationTimeoutException("no peer"))));
    }

    /** Ratis reports this whether or not the change was appended. */
    @Test
    void shouldLeaveTheOutcomeUnknownWhenLeadershipIsLost() {
        RaftGroupMemberId member = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("1"), RaftGroupId.randomId());
        Throwable deposed = new NotLeaderException(member, null, List.of());
        assertSame(deposed, ChangeFailures.classify(deposed));
        Throwable other = new IOException("any other");
        assertSame(other, ChangeFailures.classify(new CompletionException(other)));
    }
}
