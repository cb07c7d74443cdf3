package io.cairn.consensus.ratis.repair;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.cairn.consensus.ratis.IdleFollower;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.MetadataProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SegmentChannelIT {
    @TempDir
    Path directory;

    /** A size that is too small would let Ratis write zeros over entries. */
    @Test
    void shouldKnowTheSizeAndPositionOfItsFile() throws IOException {
        long seed = new Random().nextLong();
        Random random = new Random(seed);
        FileChannel file =
                FileChannel.open(directory.resolve("segment"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        file.write(ByteBuffer.allocate(10));
        FileChannel segment = new SegmentChannel(file);
        for (int step = 0; step < 1000; step++) {
            ByteBuffer bytes = ByteBuffer.allocate(1 + random.nextInt(100));
            switch (random.nextInt(4)) {
                case 0 -> segment.write(bytes);
                case 1 -> segment.write(bytes, random.nextLong(file.size() + 1));
                case 2 -> segment.truncate(random.nextLong(file.size() + 100));
                default -> {
                    file.write(bytes, file.size());
                    segment = new SegmentChannel(segment);
                }
            }
            assertEquals(
                    List.of(file.size(), file.position()), List.of(segment.size(), segment.position()), "seed " + seed);
        }
        segment.close();
        assertFalse(file.isOpen());
    }

    @Test
    void shouldBeTheChannelOfEachOpenSegment() throws Exception {
        try (IdleFollower follower = new IdleFollower(directory)) {
            RaftLog raftLog = follower.division().getRaftLog();
            for (int index = 0; index < 2; index++) {
                raftLog.appendEntry(LogEntryProto.newBuilder()
                                .setTerm(1)
                                .setIndex(index)
                                .setMetadataEntry(MetadataProto.getDefaultInstance())
                                .build())
                        .get(1, TimeUnit.MINUTES);
                RatisInternals.get()
                        .wrapSegmentChannel(raftLog, channel -> assertInstanceOf(SegmentChannel.class, channel));
                OpenSegment.close(follower.division());
            }
        }
    }
}
