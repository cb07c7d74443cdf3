package io.cairn.consensus.bootstrap;

import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.directory.IdentityFile;
import io.cairn.protocol.InitialMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The identities of a cluster's members, for tests that write data directories themselves. */
public final class SampleIdentities {
    private final String token;
    private final Map<String, InitialMember> initialMembers = new LinkedHashMap<>();

    /** @param members the host:port of each, by name */
    public SampleIdentities(Map<String, String> members, String token) {
        this.token = token;
        members.forEach((name, address) -> initialMembers.put(
                name,
                InitialMember.newBuilder()
                        .setName(name)
                        .setId(Identity.randomId())
                        .setPeerUrl(address)
                        .build()));
    }

    public long clusterId() {
        return InitialCluster.clusterId(List.copyOf(initialMembers.values()), token);
    }

    public long id(String name) {
        return initialMembers.get(name).getId();
    }

    public void writeTo(Path directory, String name) throws IOException {
        new IdentityFile(directory)
                .write(new Identity(
                        id(name),
                        name,
                        token,
                        Identity.Phase.RESTORED,
                        clusterId(),
                        InitialCluster.participants(List.copyOf(initialMembers.values())),
                        0,
                        0));
    }
}
