package io.cairn.chaos.cluster;

import io.cairn.api.etcd.AuthEnableRequest;
import io.cairn.api.etcd.AuthGrpc.AuthBlockingStub;
import io.cairn.api.etcd.AuthRoleAddRequest;
import io.cairn.api.etcd.AuthUserAddRequest;
import io.cairn.api.etcd.AuthUserGrantRoleRequest;
import io.cairn.api.etcd.UserAddOptions;
import io.cairn.client.CairnClient;
import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import javax.net.ssl.SSLException;

/**
 * The credentials of a secure cluster. A CA issues one certificate that all peers share, one for the root user, and one
 * for a second user with the same rights. The root user sends all recorded requests. One thread modifies this object,
 * and any thread may use it to connect.
 */
public final class ClusterTls {
    private static final String ROOT = "root";
    private static final String OTHER_USER = "other";
    private static final String PEER = "peer";

    /**
     * The number of host addresses in the peers' certificate. It exceeds the number of peers that a cluster ever has,
     * including replacements.
     */
    private static final int HOSTS = 100;

    /** How far the validity of a certificate is backdated, because the clocks of peers jump by up to an hour. */
    private static final Duration SINCE = Duration.ofDays(1);

    private static final Duration UNTIL = Duration.ofDays(30);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(12);

    private final Path directory;
    private final List<String> hosts;
    private final Authority authority = Authority.create("chaos", UNTIL);
    private final SslContext root;
    private final SslContext otherUser;

    /**
     * @param directory where the peers' TLS files are written
     * @param host one peer's address. The others have the same or neighbouring addresses.
     */
    public ClusterTls(Path directory, String host) {
        this.directory = directory;
        String network = host.substring(0, host.lastIndexOf('.') + 1);
        this.hosts = IntStream.rangeClosed(1, HOSTS)
                .mapToObj(number -> network + number)
                .toList();
        replace("ca.pem", Pem.text(List.of(authority.own().certificate())));
        renew();
        root = client(ROOT);
        otherUser = client(OTHER_USER);
    }

    private SslContext client(String user) {
        Issued issued = authority.issue(profile(user, List.of(), Set.of(Profile.Use.CLIENT)));
        replace(user + ".pem", Pem.text(List.of(issued.certificate())));
        replace(user + ".key", Pem.text(issued.key()));
        try {
            return GrpcSslContexts.configure(GrpcSslContexts.forClient(), SslProvider.JDK)
                    .trustManager(authority.own().certificate())
                    .keyManager(issued.key(), issued.certificate())
                    .build();
        } catch (SSLException e) {
            throw new IllegalStateException("this JVM does not support TLS", e);
        }
    }

    /** Issues a new certificate for all peers, which reload it within seconds. */
    public void renew() {
        Issued peer = authority.issue(profile(PEER, hosts, Set.of(Profile.Use.SERVER, Profile.Use.CLIENT)));
        replace("peer.pem", Pem.text(List.of(peer.certificate())));
        replace("peer.key", Pem.text(peer.key()));
    }

    private static Profile profile(String name, List<String> hosts, Set<Profile.Use> uses) {
        Instant now = Instant.now();
        return new Profile("CN=" + name, hosts, uses, now.minus(SINCE), now.plus(UNTIL));
    }

    /** Replaces the file atomically, so that it is never seen half-written. */
    private void replace(String name, String text) {
        try {
            Path next = Files.writeString(directory.resolve(name + ".new"), text);
            DurableFiles.rename(next, directory.resolve(name));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the TLS flags for every peer. */
    List<String> flags() {
        String certificate = "cert-file=" + directory.resolve("peer.pem");
        String key = "key-file=" + directory.resolve("peer.key");
        String trusted = "trusted-ca-file=" + directory.resolve("ca.pem");
        return List.of(
                "--" + certificate,
                "--" + key,
                "--" + trusted,
                "--client-cert-auth=true",
                "--peer-" + certificate,
                "--peer-" + key,
                "--peer-" + trusted,
                "--peer-cert-allowed-cn=" + PEER);
    }

    /** Returns the flags with which the CLI connects as the root user. */
    List<String> rootFlags() {
        return List.of(
                "--cacert=" + directory.resolve("ca.pem"),
                "--cert=" + directory.resolve(ROOT + ".pem"),
                "--key=" + directory.resolve(ROOT + ".key"));
    }

    void asRoot(CairnClient.Builder client) {
        client.trust(directory.resolve("ca.pem"))
                .certificate(directory.resolve(ROOT + ".pem"), directory.resolve(ROOT + ".key"));
    }

    SslContext root() {
        return root;
    }

    SslContext otherUser() {
        return otherUser;
    }

    /** Enables authentication, so that every later request needs an authorized user. */
    void enableUsers(PeerClient peer) {
        step(
                peer,
                auth -> auth.roleAdd(
                        AuthRoleAddRequest.newBuilder().setName(ROOT).build()));
        addUser(peer, ROOT);
        addUser(peer, OTHER_USER);
        step(peer, auth -> auth.authEnable(AuthEnableRequest.getDefaultInstance()));
    }

    private static void addUser(PeerClient peer, String user) {
        step(
                peer,
                auth -> auth.userAdd(AuthUserAddRequest.newBuilder()
                        .setName(user)
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true))
                        .build()));
        step(
                peer,
                auth -> auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder()
                        .setUser(user)
                        .setRole(ROOT)
                        .build()));
    }

    private interface Step {
        void run(AuthBlockingStub auth);
    }

    /** Retries until the step succeeds. An attempt that got no response may have been applied. */
    private static void step(PeerClient peer, Step step) {
        Await.until("users are enabled", () -> {
            try {
                step.run(peer.auth(CALL_TIMEOUT));
                return true;
            } catch (StatusRuntimeException e) {
                String text = String.valueOf(e.getStatus().getDescription());
                return e.getStatus().getCode() == Status.Code.FAILED_PRECONDITION && text.contains("already");
            }
        });
    }
}
