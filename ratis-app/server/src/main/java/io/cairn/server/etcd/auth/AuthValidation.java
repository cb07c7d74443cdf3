package io.cairn.server.etcd.auth;

import com.google.protobuf.ByteString;
import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.AuthRoleGrantPermissionRequest;
import io.cairn.api.etcd.Permission;
import org.jspecify.annotations.Nullable;

/** Validates user and role changes before they reach the Raft log. Null means the request is valid. */
final class AuthValidation {
    private static final ByteString OPEN_END = ByteString.copyFrom(new byte[] {0});

    private AuthValidation() {}

    static @Nullable ApiError checkUser(String name) {
        return name.isEmpty() ? ApiError.USER_NAME_EMPTY : null;
    }

    static @Nullable ApiError checkRole(String name) {
        return name.isEmpty() ? ApiError.ROLE_NAME_EMPTY : null;
    }

    /**
     * Validates a grant. Unlike etcd, which stores a permission of an unknown type that then permits nothing, Cairn
     * rejects such a permission.
     */
    static @Nullable ApiError check(AuthRoleGrantPermissionRequest request) {
        if (!request.hasPerm()) {
            return ApiError.PERMISSION_NOT_GIVEN;
        }
        Permission permission = request.getPerm();
        ByteString key = permission.getKey();
        ByteString end = permission.getRangeEnd();
        boolean isRange = end.isEmpty()
                || end.equals(OPEN_END)
                || ByteString.unsignedLexicographicalComparator().compare(key, end) < 0;
        boolean valid = !key.isEmpty() && isRange && permission.getPermType() != Permission.Type.UNRECOGNIZED;
        return valid ? null : ApiError.INVALID_AUTH_MANAGEMENT;
    }
}
