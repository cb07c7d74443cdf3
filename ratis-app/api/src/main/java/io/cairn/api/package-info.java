/** The wire protocol: messages and gRPC stubs, generated into the packages below this one. */
@NullMarked
package io.cairn.api;

import org.jspecify.annotations.NullMarked;
