/* lab_runtime.hpp - reports a plug-in's uncaught exceptions and its compiler.
 * Layer: raftapi; public to labs, which get it through raftapi.h or
 * raftapi.hpp. Any thread. */
#ifndef RAFTAPI_CXX_LAB_RUNTIME_HPP
#define RAFTAPI_CXX_LAB_RUNTIME_HPP

#include <exception>
#include <string>
#include <typeinfo>

#include "raftapi/cxx/terminate.h"

namespace raftlab_runtime
{

/* Two functions of <cxxabi.h>, which would also take the name `abi`. */
std::type_info *exception_type() noexcept
    __asm__("__cxa_current_exception_type");
char *demangle(const char *name, char *buffer, std::size_t *size,
               int *status) __asm__("__cxa_demangle");

[[noreturn]] inline void report_terminate()
{
    const std::type_info *type = exception_type();
    if (!type) {
        lab_terminate(nullptr, nullptr);
    }
    const char *name = demangle(type->name(), nullptr, nullptr, nullptr);
    const char *what = nullptr;
    try {
        throw;
    } catch (const std::exception &exception) {
        what = exception.what();
    } catch (const std::string &text) {
        name = "std::string", what = text.c_str();
    } catch (const char *text) {
        what = text;
    } catch (...) {
    }
    lab_terminate(name ? name : "exception", what);
}
inline const std::terminate_handler former_handler =
    std::set_terminate(report_terminate);

} // namespace raftlab_runtime

/* For reports: a seed repeats a run only with the same library. */
#define RAFTLAB_QUOTE_(x) #x
#define RAFTLAB_QUOTE(x)  RAFTLAB_QUOTE_(x)
#ifdef __clang__
#define RAFTLAB_COMPILER "clang++ " __clang_version__
#else
#define RAFTLAB_COMPILER "g++ " __VERSION__
#endif
#ifdef _LIBCPP_VERSION
#define RAFTLAB_LIBRARY "libc++ " RAFTLAB_QUOTE(_LIBCPP_VERSION)
#else
#define RAFTLAB_LIBRARY                                                        \
    "libstdc++ " RAFTLAB_QUOTE(_GLIBCXX_RELEASE) " (" RAFTLAB_QUOTE(           \
        __GLIBCXX__) ")"
#endif
extern "C" __attribute__((weak)) const char raftlab_compiler[] =
    RAFTLAB_COMPILER;
extern "C" __attribute__((weak)) const char raftlab_library[] = RAFTLAB_LIBRARY;

#endif
