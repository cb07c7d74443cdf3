Third-party software in Cairn's distribution

The jars in lib/ are unmodified, and keep the license and notice files that their authors put in
them. The files in lib/native are taken from rocksdbjni. Each library is listed with the licenses
that its POM declares. Some bundle further libraries, notably ratis-thirdparty-misc, rocksdbjni and
netty-tcnative-boringssl-static; see those projects for their terms.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
  ${library.url}
</#if>
<#list library.licenses as license>
  License: ${license.name!}<#if license.url??> (${license.url})</#if>
</#list>
</#list>
