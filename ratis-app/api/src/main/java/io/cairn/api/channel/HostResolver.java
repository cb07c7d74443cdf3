package io.cairn.api.channel;

import io.grpc.EquivalentAddressGroup;
import io.grpc.NameResolver;
import io.grpc.Status;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a host name with an underscore, as Docker Swarm and Compose make them. gRPC's own resolver rejects these.
 */
final class HostResolver extends NameResolver {
    private static final String SCHEME = "host";

    private final Endpoint endpoint;
    private final Args args;

    /** Used in the channel's synchronization context only, as is the next. */
    private @Nullable Listener2 listener;

    private boolean resolving;

    private HostResolver(Endpoint endpoint, Args args) {
        this.endpoint = endpoint;
        this.args = args;
    }

    @SuppressWarnings("deprecation") // The alternative is to register the resolver for the whole JVM.
    static NettyChannelBuilder channel(Endpoint endpoint) {
        return NettyChannelBuilder.forTarget(SCHEME + ":///" + endpoint.host()).nameResolverFactory(new Factory() {
            @Override
            public NameResolver newNameResolver(URI target, Args args) {
                return new HostResolver(endpoint, args);
            }

            @Override
            public String getDefaultScheme() {
                return SCHEME;
            }
        });
    }

    @Override
    public String getServiceAuthority() {
        return endpoint.host() + ":" + endpoint.port();
    }

    @Override
    public void start(Listener2 started) {
        listener = started;
        refresh();
    }

    @Override
    public void refresh() {
        if (resolving) {
            return;
        }
        resolving = true;
        args.getOffloadExecutor().execute(() -> {
            ResolutionResult result =
                    ResolutionResult.newBuilder().setAddressesOrError(lookUp()).build();
            args.getSynchronizationContext().execute(() -> resolved(result));
        });
    }

    private StatusOr<List<EquivalentAddressGroup>> lookUp() {
        try {
            return StatusOr.fromValue(Arrays.stream(InetAddress.getAllByName(endpoint.host()))
                    .map(address -> new EquivalentAddressGroup(new InetSocketAddress(address, endpoint.port())))
                    .toList());
        } catch (UnknownHostException e) {
            return StatusOr.fromStatus(Status.UNAVAILABLE
                    .withDescription("Unable to resolve host " + endpoint.host())
                    .withCause(e));
        }
    }

    private void resolved(ResolutionResult result) {
        resolving = false;
        if (listener != null) {
            listener.onResult2(result);
        }
    }

    @Override
    public void shutdown() {
        listener = null;
    }
}
