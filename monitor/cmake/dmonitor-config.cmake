# Defines the targets of find_package(dmonitor): dmonitor::dmonitor (the shared library) and dmonitor::static.
if(TARGET dmonitor::dmonitor)
	return()
endif()

# REALPATH is needed if /lib is a link to /usr/lib, because the headers are located relative to the real directory.
get_filename_component(dmonitor_LIBRARIES "${CMAKE_CURRENT_LIST_DIR}/../.." REALPATH)
get_filename_component(dmonitor_HEADERS "${dmonitor_LIBRARIES}/@HEADERS@" ABSOLUTE)

add_library(dmonitor::dmonitor SHARED IMPORTED)
set_target_properties(dmonitor::dmonitor PROPERTIES
	IMPORTED_LOCATION "${dmonitor_LIBRARIES}/libdmonitor.so"
	INTERFACE_INCLUDE_DIRECTORIES "${dmonitor_HEADERS}")

add_library(dmonitor::static STATIC IMPORTED)
set_target_properties(dmonitor::static PROPERTIES
	IMPORTED_LOCATION "${dmonitor_LIBRARIES}/libdmonitor.a"
	INTERFACE_INCLUDE_DIRECTORIES "${dmonitor_HEADERS}"
	INTERFACE_LINK_LIBRARIES "zmq;cjson;m;pthread")
