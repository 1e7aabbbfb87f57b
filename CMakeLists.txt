# The library, for projects that use CMake (docs/using.md). What it is made of, and how, stands in the Makefile alone.
cmake_minimum_required(VERSION 4.4)
project(dmonitor LANGUAGES C)

find_program(DMONITOR_MAKE NAMES make gmake)
if(NOT DMONITOR_MAKE)
	message(FATAL_ERROR "The library of dmonitor is built by make. On Debian: sudo apt install make")
endif()

# make takes no spaces in names. Those in the names of folders around both are left out of the way from one to the other.
file(REAL_PATH "${CMAKE_CURRENT_SOURCE_DIR}" source)
file(REAL_PATH "${CMAKE_CURRENT_BINARY_DIR}" binary)
file(RELATIVE_PATH build "${source}" "${binary}")

# -w: warnings are for those who change the library. MAKEFLAGS: variables of a make around this are not meant for it.
set(flags "-O2 -g ${CMAKE_C_FLAGS} -w")
file(CONFIGURE OUTPUT flags CONTENT "${flags}\n" @ONLY)
set(make env -u MAKEFLAGS "${DMONITOR_MAKE}" -s -j4 -C "${source}" "B=${build}" "CC=${CMAKE_C_COMPILER}"
	"AR=${CMAKE_AR}" "CFLAGS=${flags}" "LDFLAGS=${CMAKE_C_FLAGS} ${CMAKE_SHARED_LINKER_FLAGS}")
execute_process(COMMAND ${make} headers RESULT_VARIABLE failed ERROR_VARIABLE said)
if(failed)
	message(FATAL_ERROR "${said}")
endif()

# Programs of the project around contain the library. Only by itself is it installed, and shared.
set(libraries libdmonitor.a)
if(PROJECT_IS_TOP_LEVEL)
	include(GNUInstallDirs)
	list(APPEND libraries libdmonitor.so)
	list(JOIN make "]==] [==[" words)
	install(CODE "execute_process(COMMAND [==[${words}]==] install-lib \"PREFIX=\${CMAKE_INSTALL_PREFIX}\"
		[==[LIBDIR=${CMAKE_INSTALL_LIBDIR}]==] COMMAND_ERROR_IS_FATAL ANY)")
endif()
list(TRANSFORM libraries PREPEND "${build}/" OUTPUT_VARIABLE wanted)
add_custom_target(dmonitor_library ALL COMMAND ${make} ${wanted} BYPRODUCTS ${libraries}
	COMMENT "Building libdmonitor" VERBATIM)

add_library(dmonitor::dmonitor STATIC IMPORTED GLOBAL)
add_dependencies(dmonitor::dmonitor dmonitor_library)
set_target_properties(dmonitor::dmonitor PROPERTIES
	IMPORTED_LOCATION "${CMAKE_CURRENT_BINARY_DIR}/libdmonitor.a"
	INTERFACE_INCLUDE_DIRECTORIES "${CMAKE_CURRENT_BINARY_DIR}/include"
	INTERFACE_LINK_LIBRARIES "zmq;cjson;m;pthread")
add_library(dmonitor::static ALIAS dmonitor::dmonitor)
