package io.cairn.consensus.ratis.repair;

import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LogAppender;

/**
 * Ends the staging of a new listener. Ratis 3.3.0 marks only new voters as caught up, so a peer that joined as a
 * listener would stay staged even after promotion. If it then died, the next configuration change would wait for it,
 * hit the staging timeout and drop its log appender, and this leader would never replicate to it again.
 */
public final class StagedListener {
    private StagedListener() {}

    /** Marks the follower as caught up if it is a listener in the configuration, which implies that it caught up. */
    public static void mark(LogAppender appender) {
        FollowerInfo follower = appender.getFollower();
        if (!appender.getLeaderState().isFollowerBootstrapping(follower)) {
            return;
        }
        RaftConfiguration configuration = appender.getServer().getRaftConf();
        if (configuration.getPeer(follower.getId(), RaftPeerRole.LISTENER) != null) {
            RatisInternals.get().markCaughtUp(follower);
        }
    }
}
