package io.cairn.api.channel;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.tls.Authority;
import io.cairn.tls.Authority.Issued;
import io.cairn.tls.Pem;
import io.cairn.tls.Profile;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.GrpcSslContexts;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.io.StringWriter;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLPeerUnverifiedException;
import org.bouncycastle.openssl.jcajce.JcaPEMWriter;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class TlsIT {
    private static final Duration VALID = Duration.ofDays(1);

    private final List<Server> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    @AfterEach
    void stop() {
        servers.forEach(Server::shutdownNow);
    }

    @Test
    void shouldUseRenewedFilesForTheNextConnection() throws Exception {
        Authority authority = Authority.create("first", VALID);
        int port = serve(authority);
        write(authority, "one");
        SslContext context = files().context();
        assertEquals("CN=one", caller(context, port));

        Issued two = authority.issue(Profile.ofClient("two", VALID));
        Files.writeString(directory.resolve("client.pem"), Pem.text(List.of(two.certificate())));
        assertEquals("CN=one", caller(context, port), "the key is still the old one");
        assertThrows(IllegalArgumentException.class, () -> files().context());
        Files.writeString(directory.resolve("client.key"), traditional(two.key()));
        Files.delete(directory.resolve("ca.pem"));
        assertEquals("CN=two", caller(context, port));

        Authority next = Authority.create("next", VALID);
        write(next, "three");
        assertEquals("CN=three", caller(context, serve(next)));
    }

    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void shouldUseAPipeForEveryClientAndConnection() throws Exception {
        Authority authority = Authority.create("first", VALID);
        int port = serve(authority);
        write(authority, "one");
        Path pipe = directory.resolve("pipe");
        assertEquals(0, new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor());
        new ProcessBuilder("cp", "ca.pem", "pipe").directory(directory.toFile()).start();
        Tls piped = new Tls(pipe, files().certificate(), files().key(), false);
        assertEquals("CN=one", caller(piped.context(), port));
        assertEquals("CN=one", caller(piped.context(), port));
    }

    @Test
    void shouldVerifyAHostNameWithAnUnderscore() throws Exception {
        Authority authority = Authority.create("first", VALID);
        int port = serve(authority);
        write(authority, "one");
        for (String host : List.of("shop_etcd", "etcd_1.shop")) {
            assertEquals("CN=one", caller(files().context(), port, host), host);
        }
        for (String host : List.of("other_etcd", "a.etcd_1.shop", "other")) {
            assertNotEquals("CN=one", caller(files().context(), port, host), host);
        }
        Files.writeString(
                directory.resolve("ca.pem"),
                Pem.text(List.of(Authority.create("other", VALID).own().certificate())));
        assertNotEquals("CN=one", caller(files().context(), port, "shop_etcd"));
    }

    @Test
    void shouldReadEveryFormatOfKeys() throws Exception {
        for (KeyPair pair :
                List.of(pair("RSA", 2048), pair("EC", 256), pair("EC", 384), pair("EC", 521), pair("Ed25519", 255))) {
            for (String text : List.of(Pem.text(pair.getPrivate()), traditional(pair.getPrivate()))) {
                Path file = Files.writeString(
                        directory.resolve("key"),
                        "-----BEGIN EC PARAMETERS-----\n-----END EC PARAMETERS-----\n" + text);
                assertEquals(pair.getPrivate(), PemFile.read(file).privateKey(pair.getPublic()));
            }
        }
    }

    private static KeyPair pair(String algorithm, int bits) throws Exception {
        KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
        generator.initialize(bits);
        return generator.generateKeyPair();
    }

    /** Encodes the key in the traditional PEM format, which is PKCS#1 for RSA and SEC 1 for EC. */
    private static String traditional(PrivateKey key) throws IOException {
        StringWriter text = new StringWriter();
        try (JcaPEMWriter writer = new JcaPEMWriter(text)) {
            writer.writeObject(key);
        }
        return text.toString();
    }

    private Tls files() {
        return new Tls(
                directory.resolve("ca.pem"), directory.resolve("client.pem"), directory.resolve("client.key"), false);
    }

    private void write(Authority authority, String user) throws IOException {
        Issued client = authority.issue(Profile.ofClient(user, VALID));
        Files.writeString(
                directory.resolve("ca.pem"), Pem.text(List.of(authority.own().certificate())));
        Files.writeString(directory.resolve("client.pem"), Pem.text(List.of(client.certificate())));
        Files.writeString(directory.resolve("client.key"), Pem.text(client.key()));
    }

    /** Starts a server that fails every range request. The error message is the subject of the caller's certificate. */
    private int serve(Authority authority) throws IOException {
        Issued own = authority.issue(Profile.ofPeer("peer", List.of("127.0.0.1", "shop_etcd", "*.shop"), VALID));
        Server server = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .sslContext(GrpcSslContexts.configure(SslContextBuilder.forServer(own.key(), own.certificate()))
                        .trustManager(authority.own().certificate())
                        .clientAuth(ClientAuth.REQUIRE)
                        .build())
                .addService(ServerServiceDefinition.builder(KVGrpc.SERVICE_NAME)
                        .addMethod(KVGrpc.getRangeMethod(), TlsIT::nameCaller)
                        .build())
                .build();
        servers.add(server);
        return server.start().getPort();
    }

    private static <Q, R> ServerCall.Listener<Q> nameCaller(ServerCall<Q, R> call, Metadata headers) {
        try {
            String name = call.getAttributes()
                    .get(Grpc.TRANSPORT_ATTR_SSL_SESSION)
                    .getPeerPrincipal()
                    .getName();
            call.close(Status.NOT_FOUND.withDescription(name), new Metadata());
        } catch (SSLPeerUnverifiedException e) {
            throw new AssertionError(e);
        }
        return new ServerCall.Listener<>() {};
    }

    private static String caller(SslContext context, int port) {
        return caller(context, port, "127.0.0.1");
    }

    private static String caller(SslContext context, int port, String host) {
        ManagedChannel channel = NettyChannelBuilder.forAddress("127.0.0.1", port)
                .overrideAuthority(host + ":" + port)
                .sslContext(context)
                .build();
        try {
            KVGrpc.KVBlockingStub kv = KVGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
            return assertThrows(StatusRuntimeException.class, () -> kv.range(RangeRequest.getDefaultInstance()))
                    .getStatus()
                    .getDescription();
        } finally {
            channel.shutdownNow();
        }
    }
}
