package io.cairn.json;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;

/**
 * Treats an application's sealed interfaces as if they had {@link JsonTypeInfo}. Jackson finds their subtypes itself.
 * Also makes sure that a record's components are taken from their accessors.
 */
final class RecordIntrospector extends JacksonAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private static final JsonTypeInfo.Value WRAPPED =
            JsonTypeInfo.Value.from(Wrapped.class.getAnnotation(JsonTypeInfo.class));

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    private interface Wrapped {}

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        JsonTypeInfo.Value declared = super.findPolymorphicTypeInfo(config, annotated);
        return declared == null && annotated instanceof AnnotatedClass && Variants.isVariant(annotated.getRawType())
                ? WRAPPED
                : declared;
    }

    /**
     * Makes Jackson use a record's accessor, such as {@code owner()}. Jackson would otherwise prefer a method
     * {@code getOwner()}, which may return a different value. A name that an annotation declares takes precedence.
     */
    @Override
    public @Nullable PropertyName findNameForSerialization(MapperConfig<?> config, Annotated annotated) {
        PropertyName declared = super.findNameForSerialization(config, annotated);
        return declared == null && annotated instanceof AnnotatedMethod method && isShadowedAccessor(method)
                ? PropertyName.USE_DEFAULT
                : declared;
    }

    private static boolean isShadowedAccessor(AnnotatedMethod method) {
        Class<?> type = method.getDeclaringClass();
        String name = method.getName();
        return type.isRecord()
                && method.getParameterCount() == 0
                && Stream.of(type.getRecordComponents())
                        .anyMatch(component -> component.getName().equals(name))
                && Stream.of(type.getMethods())
                        .anyMatch(other -> other.getName().equalsIgnoreCase("get" + name)
                                || other.getName().equalsIgnoreCase("is" + name));
    }
}
