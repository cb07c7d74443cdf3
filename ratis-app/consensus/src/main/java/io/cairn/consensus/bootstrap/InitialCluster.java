package io.cairn.consensus.bootstrap;

import io.cairn.protocol.InitialMember;
import io.cairn.protocol.RestoredCluster;
import io.cairn.store.model.Configuration.Participant;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;

/** Functions on the list of initial members, including the derivation of the cluster id. */
public final class InitialCluster {
    private InitialCluster() {}

    /**
     * Derives the cluster id from the list of initial members. Different lists give different ids, so initial members
     * that disagree cannot form a cluster.
     */
    static long clusterId(List<InitialMember> initialMembers, String token) {
        return clusterId(initialMembers, token, "");
    }

    /** Derives the id of a restored cluster, which also depends on the data that the cluster began with. */
    public static long clusterId(RestoredCluster cluster, String token) {
        return clusterId(
                cluster.getFoundersList(),
                token,
                cluster.getData().toStringUtf8() + cluster.getFirstRevision() + " " + cluster.getBeganMillis() + "\n");
    }

    private static long clusterId(List<InitialMember> initialMembers, String token, String data) {
        StringBuilder text =
                new StringBuilder("cairn cluster\n").append(token).append('\n').append(data);
        initialMembers.stream()
                .sorted(Comparator.comparing(InitialMember::getName))
                .forEach(f -> text.append(f.getName())
                        .append('=')
                        .append(HexFormat.of().toHexDigits(f.getId()))
                        .append('@')
                        .append(f.getPeerUrl())
                        .append('\n'));
        try {
            byte[] hash =
                    MessageDigest.getInstance("SHA-256").digest(text.toString().getBytes(StandardCharsets.UTF_8));
            long id = ByteBuffer.wrap(hash).getLong();
            return id == 0 ? 1 : id;
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    public static List<Participant> participants(List<InitialMember> initialMembers) {
        return initialMembers.stream()
                .map(f -> new Participant(f.getId(), f.getPeerUrl(), true))
                .toList();
    }

    public static boolean includes(List<InitialMember> initialMembers, InitialMember initialMember) {
        return initialMembers.stream()
                .anyMatch(f -> f.getName().equals(initialMember.getName()) && f.getId() == initialMember.getId());
    }
}
