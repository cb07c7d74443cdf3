package io.cairn.server.rpc;

import io.cairn.api.error.ApiError;
import io.cairn.common.Bytes;
import io.cairn.store.View;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.model.ClusterVersion;
import io.cairn.store.model.TokenKey;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The role whose users may save backups, and change no data. A backup contains the stored key that signs tokens. While
 * the role exists, tokens are therefore signed with a secret as well, which is in no backup.
 */
public final class BackupRole {
    public static final String NAME = "cairn:backup";

    private BackupRole() {}

    /** Returns null if the caller may read all data for a backup. */
    public static @Nullable ApiError denial(Caller caller, View view) {
        return caller.denial(
                view,
                isActive(view) && caller.hasRole(view, NAME) ? RequiredPermission.USER : RequiredPermission.ADMIN);
    }

    /** Returns the key that signs tokens, given the stored key. */
    public static TokenKey signingKey(TokenKey stored, View view, PeerInfo peer) {
        if (!isActive(view)) {
            return stored;
        }
        byte[] key = stored.bytes().unsafeArray();
        byte[] secret = peer.sharedSecret().unsafeArray();
        return new TokenKey(Bytes.unsafeWrap(ByteBuffer.allocate(key.length + secret.length)
                .put(key)
                .put(secret)
                .array()));
    }

    /** Peers that run 2.0.0 would accept tokens that are signed with the stored key. */
    private static boolean isActive(View view) {
        return view.versions().cluster() >= ClusterVersion.V2_1 && view.roleExists(NAME);
    }
}
