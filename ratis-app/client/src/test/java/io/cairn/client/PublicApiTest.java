package io.cairn.client;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noMethods;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

@AnalyzeClasses(packages = "io.cairn.client", importOptions = DoNotIncludeTests.class)
@ArchTag("thorough")
class PublicApiTest {
    private static final DescribedPredicate<JavaClass> WIRE = JavaClass.Predicates.resideInAnyPackage(
            "com.google.protobuf..", "io.grpc..", "io.cairn.api..", "io.netty..");

    @ArchTest
    static final ArchRule SHOULD_SHOW_NO_WIRE_TYPES = noMethods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .resideOutsideOfPackage("..internal..")
            .should()
            .haveRawReturnType(WIRE);

    @ArchTest
    static final ArchRule SHOULD_TAKE_NO_WIRE_TYPES = noMethods()
            .that()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .arePublic()
            .and()
            .areDeclaredInClassesThat()
            .resideOutsideOfPackage("..internal..")
            .should()
            .haveRawParameterTypes(DescribedPredicate.anyElementThat(WIRE));

    @ArchTest
    static final ArchRule SHOULD_NEED_NEITHER_RATIS_NOR_ROCKSDB =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.apache.ratis..", "org.rocksdb..");

    @ArchTest
    static final ArchRule SHOULD_NOT_DEPEND_ON_LOCKS_AND_ELECTIONS = noClasses()
            .that()
            .resideOutsideOfPackage("..concurrency")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.cairn.client.concurrency");
}
