package io.cairn.consensus.ratis.rpc;

import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/** Passes a {@link RaftRpc} to Ratis, which creates its transport from a class name and a map of parameters. */
public final class RaftRpcType implements RpcType {
    private static final String KEY = "cairn.rpc";

    public static Parameters parameters(RaftRpc rpc) {
        Parameters parameters = new Parameters();
        parameters.put(KEY, rpc, RaftRpc.class);
        return parameters;
    }

    @Override
    public String name() {
        return "CAIRN";
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return parameters.get(KEY, RaftRpc.class);
    }
}
